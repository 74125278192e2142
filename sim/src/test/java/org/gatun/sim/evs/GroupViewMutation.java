package org.gatun.sim.evs;

import static org.gatun.sim.evs.TraceEditor.next;

import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.gatun.ipc.message.CpgMessages;
import org.gatun.sim.evs.TraceEditor.Event;

/** Trace mutations that falsify clients' views, reason codes, messages and ring changes. */
enum GroupViewMutation implements TraceMutation {
    UNKNOWN_MEMBER(
            EnumSet.of(EvsProperty.C1),
            EnumSet.of(EvsProperty.C7),
            (trace, random) -> changed(
                    trace.any(random, event -> event.is("view") && next(event, 1, "view") != null),
                    event -> event.set("members", event.get("members") + ",99:1"))),
    MEMBER_TWICE(
            EnumSet.of(EvsProperty.C1),
            none(),
            (trace, random) -> changed(
                    trace.any(random, event -> event.is("view")),
                    event -> event.set(
                            "members",
                            event.get("members")
                                    + ','
                                    + event.members().get(event.members().size() - 1)))),
    MEMBERS_IN_ANOTHER_ORDER(
            EnumSet.of(EvsProperty.C1),
            none(),
            (trace, random) -> changed(
                    trace.any(
                            random, event -> event.is("view") && event.members().size() > 1),
                    event -> event.set(
                            "members", String.join(",", event.members().reversed())))),
    LEFT_THAT_WAS_NO_MEMBER(
            EnumSet.of(EvsProperty.C1),
            EnumSet.of(EvsProperty.C2),
            (trace, random) -> changed(
                    trace.any(
                            random,
                            event ->
                                    event.is("view") && event.get("left").isEmpty() && next(event, -1, "view") != null),
                    event -> event.set("left", "99:1/" + CpgMessages.REASON_NODE_DOWN))),
    LEFT_IN_ANOTHER_ORDER(
            EnumSet.of(EvsProperty.C1),
            none(),
            (trace, random) -> changed(
                    trace.any(
                            random,
                            event -> event.is("view")
                                    && event.get("left").contains(",")
                                    && next(event, 1, "ringchange", "view") != null),
                    event -> event.set(
                            "left",
                            String.join(
                                    ",", List.of(event.get("left").split(",")).reversed())))),
    LEAVE_WITHOUT_CALL(
            EnumSet.of(EvsProperty.C2),
            none(),
            (trace, random) -> changed(
                    trace.any(
                            random,
                            event -> event.is("view")
                                    && event.get("left").endsWith("/" + CpgMessages.REASON_PROCESS_DOWN)),
                    event -> event.set(
                            "left",
                            event.get("left")
                                    .replace("/" + CpgMessages.REASON_PROCESS_DOWN, "/" + CpgMessages.REASON_LEAVE)))),
    DOWN_BUT_ALIVE(
            EnumSet.of(EvsProperty.C2),
            none(),
            (trace, random) -> changed(
                    trace.any(
                            random,
                            event -> event.is("view")
                                    && event.get("left").endsWith("/" + CpgMessages.REASON_NODE_DOWN)
                                    && isAlive(trace, event.get("left").split("[,/]")[0])),
                    event -> event.set(
                            "left",
                            event.get("left")
                                    .replace(
                                            "/" + CpgMessages.REASON_NODE_DOWN,
                                            "/" + CpgMessages.REASON_PROCESS_DOWN)))),
    NODE_DOWN_WITHOUT_RING_CHANGE(
            EnumSet.of(EvsProperty.C2),
            none(),
            (trace, random) -> changed(
                    trace.any(
                            random,
                            event -> event.is("view")
                                    && event.get("left").endsWith("/" + CpgMessages.REASON_LEAVE)
                                    && next(event, 1, "got", "ringchange") != null
                                    && next(event, 1, "got", "ringchange").is("got")),
                    event -> event.set(
                            "left",
                            event.get("left")
                                    .replace("/" + CpgMessages.REASON_LEAVE, "/" + CpgMessages.REASON_NODE_DOWN)))),
    JOINED_FOR_NO_REASON(
            EnumSet.of(EvsProperty.C2),
            none(),
            (trace, random) -> changed(
                    trace.any(
                            random,
                            event -> event.is("view") && event.get("joined").endsWith("/" + CpgMessages.REASON_JOIN)),
                    event -> event.set(
                            "joined",
                            event.get("joined")
                                    .replace("/" + CpgMessages.REASON_JOIN, "/" + CpgMessages.REASON_UNDEFINED)))),
    AFTER_ITS_SENDER_LEFT(
            EnumSet.of(EvsProperty.C3), EnumSet.of(EvsProperty.C2, EvsProperty.C4, EvsProperty.C5), (trace, random) -> {
                final Event view = trace.any(
                        random,
                        event -> event.is("view")
                                && !event.get("left").isEmpty()
                                && before(event) != null
                                && event.get("left")
                                        .startsWith(before(event).get("m").split("\\.")[0] + '/')
                                && next(event, 1, "view") != null);
                return changed(view == null ? null : before(view), event -> event.move(view.at() + 1));
            }),
    IN_ANOTHER_ORDER(
            EnumSet.of(EvsProperty.C4),
            none(),
            (trace, random) -> changed(
                    trace.any(
                            random,
                            event -> event.is("got")
                                    && event.at() + 1 < event.process.size()
                                    && event.process.get(event.at() + 1).is("got")
                                    && trace.all(other -> other.is("got")
                                                            && other.process != event.process
                                                            && other.get("m").equals(event.get("m")))
                                                    .size()
                                            > 0),
                    event -> event.move(event.at() + 2))),
    /** Delivers a message before a view that the other clients deliver first. */
    BEFORE_A_VIEW(
            EnumSet.of(EvsProperty.C4),
            EnumSet.of(EvsProperty.C3, EvsProperty.C5),
            (trace, random) -> changed(
                    trace.any(
                            random,
                            event -> event.is("got")
                                    && event.process.get(event.at() - 1).is("view")
                                    && !event.process
                                            .get(event.at() - 1)
                                            .get("joined")
                                            .isEmpty()
                                    && next(event.process.get(event.at() - 1), -1, "view") != null
                                    && isSeenByAnother(trace, event.process.get(event.at() - 1))),
                    event -> event.move(event.at() - 1))),
    ONE_MISSING(
            EnumSet.of(EvsProperty.C5),
            none(),
            (trace, random) -> changed(
                    trace.any(
                            random,
                            event -> event.is("got")
                                    && !event.isOwn()
                                    && next(event, 1, "view") != null
                                    && isSeenByAnother(trace, next(event, 1, "view"))
                                    && next(event, -1, "view") != null
                                    && isSeenByAnother(trace, next(event, -1, "view"))
                                    && trace.all(other -> other.is("got")
                                                            && other.process != event.process
                                                            && other.get("m").equals(event.get("m"))
                                                            && isSameView(
                                                                    next(other, -1, "view"), next(event, -1, "view"))
                                                            && next(other, 1, "view") != null
                                                            && isSameView(
                                                                    next(other, 1, "view"), next(event, 1, "view")))
                                                    .size()
                                            > 0),
                    Event::remove)),
    OWN_MESSAGE_LOST(
            EnumSet.of(EvsProperty.C6),
            EnumSet.of(EvsProperty.C5),
            (trace, random) -> changed(
                    trace.any(
                            random,
                            event -> event.is("got")
                                    && event.isOwn()
                                    && event.process
                                            .get(event.process.size() - 1)
                                            .is("settled")),
                    Event::remove)),
    DELIVERED_TWICE(
            EnumSet.of(EvsProperty.C6),
            none(),
            (trace, random) -> changed(trace.any(random, event -> event.is("got")), event -> event.copy(event.at()))),
    NEVER_SENT(
            EnumSet.of(EvsProperty.C6),
            none(),
            (trace, random) -> changed(
                    trace.any(random, event -> event.is("got") && !event.isOwn()),
                    event -> trace.all(other ->
                                    other.is("accepted") && other.get("m").equals(event.get("m")))
                            .forEach(Event::remove))),
    PAYLOAD_DIFFERS(
            EnumSet.of(EvsProperty.C6),
            none(),
            (trace, random) -> changed(trace.any(random, event -> event.is("got")), event -> event.set("h", "1"))),
    /** Reports a ring without the other nodes, while their clients remain in the view. */
    STALE_MEMBER(
            EnumSet.of(EvsProperty.C7),
            EnumSet.of(EvsProperty.C2),
            (trace, random) -> changed(
                    trace.any(
                            random,
                            event -> event.is("ringchange")
                                    && next(event, -1, "view") != null
                                    && next(event, -1, "view").members().stream()
                                            .anyMatch(member -> !member.startsWith(
                                                    event.get("p").split(":")[0] + ':'))),
                    event -> event.set("members", event.get("p").split(":")[0]))),
    STALE_MEMBER_AT_END(
            EnumSet.of(EvsProperty.C7),
            EnumSet.of(EvsProperty.C6),
            (trace, random) -> changed(
                    trace.any(
                            random,
                            event -> event.is("settled")
                                    && trace.all(other -> other.is("settled")).size() > 1),
                    event -> event.set("ev", "end"))),
    OLD_RING(
            EnumSet.of(EvsProperty.C8),
            none(),
            (trace, random) -> changed(
                    trace.any(
                            random,
                            event -> event.is("ringchange")
                                    && next(event, -1, "ringchange") != null
                                    && next(event, 1, "ringchange") != null),
                    event -> event.set("ring", "R:1.1"))),
    OTHER_RING_BY_QUORUM(
            EnumSet.of(EvsProperty.C8),
            none(),
            (trace, random) -> changed(
                    trace.any(
                            random,
                            event -> event.is("quorumring")
                                    && next(event, 1, "quorumring") == null
                                    && next(event, 1, "settled") != null),
                    event -> event.set("ring", "R:1.ffff"))),
    ACCEPTED_TOO_EARLY(
            EnumSet.of(EvsProperty.C9),
            none(),
            (trace, random) ->
                    changed(trace.any(random, event -> event.is("accepted")), event -> event.set("sync", "1")));

    private final Fault fault;

    GroupViewMutation(
            final Set<EvsProperty> violates,
            final Set<EvsProperty> mayViolate,
            final BiPredicate<TraceEditor, Random> change) {
        fault = new Fault(violates, mayViolate, change);
    }

    @Override
    public Fault fault() {
        return fault;
    }

    private static Set<EvsProperty> none() {
        return EnumSet.noneOf(EvsProperty.class);
    }

    private static boolean changed(final Event event, final Consumer<Event> mutation) {
        if (event != null) {
            mutation.accept(event);
        }
        return event != null;
    }

    /** Returns the delivery that immediately precedes a view, or null. */
    private static Event before(final Event view) {
        final Event before = next(view, -1, "got", "view");
        return before == null || before.is("view") ? null : before;
    }

    private static boolean isAlive(final TraceEditor trace, final String client) {
        return trace.all(event ->
                        event.get("p").equals(client) && (event.is("fail") || event.is("end") || event.is("leave")))
                .isEmpty();
    }

    private static boolean isSameView(final Event view, final Event other) {
        return view != null
                && other != null
                && List.of("ring", "members", "left", "joined").stream()
                        .allMatch(name -> view.get(name).equals(other.get(name)));
    }

    private static boolean isSeenByAnother(final TraceEditor trace, final Event view) {
        return trace.all(event -> event.is("view") && event.process != view.process && isSameView(event, view))
                        .size()
                > 0;
    }
}
