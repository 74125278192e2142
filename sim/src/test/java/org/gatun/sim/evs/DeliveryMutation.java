package org.gatun.sim.evs;

import static org.gatun.sim.evs.TraceEditor.next;

import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.BiPredicate;
import org.gatun.sim.evs.TraceEditor.Event;

/** Trace mutations that falsify sends and deliveries. */
enum DeliveryMutation implements TraceMutation {
    DELIVERED_BEFORE_IT_IS_SENT(EnumSet.of(EvsProperty.PARTIAL_ORDER), none(), (trace, random) -> {
        final Event delivery = trace.any(
                random,
                event -> event.is("dlv")
                        && event.isOwn()
                        && next(event, -1, "dlv", "send", "conf").is("send")
                        && next(event, -1, "send").get("m").equals(event.get("m")));
        return delivery != null && moved(delivery, next(delivery, -1, "send").at());
    }),
    SEND_DROPPED(EnumSet.of(EvsProperty.SENT), EnumSet.of(EvsProperty.HOLDER_NUMBERS), (trace, random) -> {
        final Event delivery = trace.any(random, event -> event.is("dlv"));
        return dropped(delivery == null ? null : trace.sendOf(delivery));
    }),
    DELIVERED_ON_THE_NEXT_RING(
            EnumSet.of(EvsProperty.SENT),
            EnumSet.of(EvsProperty.FAILURE_ATOMICITY, EvsProperty.TOTAL_ORDER, EvsProperty.RELIABLE),
            (trace, random) -> {
                final Event delivery = trace.any(random, event -> isLastOfRing(event) && nextRegular(event) != null);
                if (delivery == null) {
                    return false;
                }
                final Event regular = nextRegular(delivery);
                delivery.set("c", regular.get("id"));
                return moved(delivery, regular.at() + 1);
            }),
    /**
     * Moves a delivery before the configuration change. The message cannot have been sent by then, and leaves a gap
     * behind.
     */
    DELIVERED_BEFORE_THE_CHANGE(
            EnumSet.of(EvsProperty.SENT, EvsProperty.ONE_MOMENT, EvsProperty.NO_HOLES),
            EnumSet.of(
                    EvsProperty.FAILURE_ATOMICITY,
                    EvsProperty.NO_HOLES_BUT_DEPARTED,
                    EvsProperty.CAUSAL_ORDER,
                    EvsProperty.RELIABLE),
            (trace, random) -> {
                final Event delivery = trace.any(
                        random,
                        event -> event.is("dlv")
                                && event.isIn('R')
                                && !event.isOwn()
                                && next(event, -1, "dlv", "send", "conf").is("conf")
                                && next(event, 1, "dlv", "conf", "fail") != null
                                && next(event, 1, "dlv", "conf", "fail").is("dlv")
                                && next(next(event, -1, "conf"), -1, "conf") != null);
                if (delivery == null) {
                    return false;
                }
                final Event change = next(delivery, -1, "conf");
                delivery.set("c", next(change, -1, "conf").get("id"));
                return moved(delivery, change.at()) && !change.get("prev").equals("-");
            }),
    DELIVERED_TWICE(EnumSet.of(EvsProperty.ONCE), none(), (trace, random) -> {
        final Event delivery = trace.any(random, event -> event.is("dlv"));
        return delivery != null && delivery.copy(delivery.at() + 1) != null;
    }),
    SENT_TWICE(EnumSet.of(EvsProperty.ONCE), EnumSet.of(EvsProperty.HOLDER_NUMBERS), (trace, random) -> {
        final Event send = trace.any(random, event -> event.is("send"));
        return send != null && send.copy(send.at() + 1) != null;
    }),
    SENT_BY_ANOTHER(
            EnumSet.of(EvsProperty.ONCE, EvsProperty.HOLDER_NUMBERS),
            EnumSet.of(EvsProperty.NO_SEND_BETWEEN),
            (trace, random) -> {
                final Event delivery = trace.any(random, event -> event.is("dlv") && !event.isOwn() && event.isIn('R'));
                if (delivery == null) {
                    return false;
                }
                delivery.copy(delivery.at() + 1).set("ev", "send").set("svc", "agreed");
                return true;
            }),
    SENT_IN_A_TRANSITIONAL_CONFIGURATION(
            EnumSet.of(EvsProperty.ONCE, EvsProperty.NO_SEND_BETWEEN),
            EnumSet.of(EvsProperty.HOLDER_NUMBERS, EvsProperty.FAILURE_ATOMICITY),
            (trace, random) -> {
                final Event change = trace.any(
                        random,
                        event -> event.is("conf")
                                && event.get("id").charAt(0) == 'T'
                                && !event.get("prev").equals("-")
                                && next(event, 1, "conf", "fail").is("conf"));
                if (change == null) {
                    return false;
                }
                final int end = next(change, 1, "conf").at();
                newMessage(trace, change, end, "dlv", change.get("id"));
                newMessage(trace, change, end, "send", change.get("id"));
                return true;
            }),
    OWN_MESSAGE_MISSING(
            EnumSet.of(EvsProperty.SELF_DELIVERY), EnumSet.of(EvsProperty.HOLDER_NUMBERS), (trace, random) -> {
                final Event gather = trace.any(
                        random,
                        event -> event.is("gather")
                                && next(event, -1, "conf") != null
                                && next(event, -1, "conf").get("inc").equals(event.get("inc"))
                                && next(event, 1, "conf", "fail") != null
                                && next(event, 1, "conf", "fail").is("conf")
                                && next(next(event, 1, "conf"), 1, "conf", "fail")
                                        .is("conf"));
                if (gather == null) {
                    return false;
                }
                newMessage(
                        trace,
                        gather,
                        gather.at(),
                        "send",
                        next(gather, -1, "conf").get("id"));
                return true;
            }),
    ONE_OF_TWO_MISSES_THE_LAST(
            EnumSet.of(EvsProperty.FAILURE_ATOMICITY),
            none(),
            (trace, random) -> dropped(trace.any(
                    random,
                    event -> isLastOfRing(event)
                            && "agreed".equals(service(trace, event))
                            && next(event, 1, "conf", "fail") != null
                            && trace.all(other -> other != event
                                                    && other.is("dlv")
                                                    && other.get("m").equals(event.get("m"))
                                                    && other.get("c").equals(event.get("c"))
                                                    && nextConfiguration(other).equals(nextConfiguration(event))
                                                    && !nextConfiguration(event).isEmpty())
                                            .size()
                                    > 0))),
    SAFE_ONE_MISSING(
            EnumSet.of(EvsProperty.SAFE),
            EnumSet.of(EvsProperty.FAILURE_ATOMICITY),
            (trace, random) -> dropped(trace.any(
                    random,
                    event -> isLastOfRing(event)
                            && "safe".equals(service(trace, event))
                            && nextRegular(event) != null
                            && trace.all(other -> other.process != event.process
                                                    && other.is("dlv")
                                                    && other.get("m").equals(event.get("m"))
                                                    && (other.isIn('R')
                                                            || other.get("c").equals(event.get("c"))))
                                            .size()
                                    > 0))),
    /**
     * Marks a message as safe although a member failed before installing the configuration, and so never delivered it.
     */
    SAFE_BUT_MEMBER_NEVER_INSTALLED(
            EnumSet.of(EvsProperty.SAFE, EvsProperty.SAFE_INSTALLED), none(), (trace, random) -> {
                final Event delivery = trace.any(
                        random, event -> event.is("dlv") && event.isIn('R') && hasAbsent(trace, event.get("c")));
                if (delivery == null || trace.sendOf(delivery) == null) {
                    return false;
                }
                trace.sendOf(delivery).set("svc", "safe");
                return true;
            }),
    IDLE_BUT_ONE_MISSING(
            EnumSet.of(EvsProperty.RELIABLE),
            none(),
            (trace, random) -> dropped(trace.any(
                    random,
                    event -> isLastOfRing(event)
                            && next(event, 1, "conf", "fail") == null
                            && "agreed".equals(service(trace, event))))),
    /** Delivers a departed sender's message after a gap that is the same sender's earlier message. */
    DEPARTED_SENDERS_MESSAGE_AFTER_A_HOLE(
            EnumSet.of(EvsProperty.CAUSAL_ORDER),
            EnumSet.of(EvsProperty.SAFE, EvsProperty.NO_HOLES_BUT_DEPARTED),
            DeliveryMutation::deliverAfterHole),
    SWAPPED(
            EnumSet.of(EvsProperty.TOTAL_ORDER, EvsProperty.RING_ORDER),
            EnumSet.of(EvsProperty.CAUSAL_ORDER),
            (trace, random) -> {
                final Event first = trace.any(
                        random,
                        event -> event.is("dlv")
                                && event.at() + 1 < event.process.size()
                                && event.process.get(event.at() + 1).is("dlv")
                                && isDeliveredByAnother(trace, event)
                                && trace.all(other -> other.process != event.process
                                                        && other.is("dlv")
                                                        && other.get("m")
                                                                .equals(event.process
                                                                        .get(event.at() + 1)
                                                                        .get("m"))
                                                        && isDeliveredBy(other.process, event))
                                                .size()
                                        > 0);
                return first != null && moved(first, first.at() + 2);
            }),
    HOLE(
            EnumSet.of(EvsProperty.NO_HOLES),
            EnumSet.of(EvsProperty.CAUSAL_ORDER, EvsProperty.FAILURE_ATOMICITY, EvsProperty.SAFE, EvsProperty.RELIABLE),
            (trace, random) -> dropped(trace.any(
                    random,
                    event -> event.is("dlv")
                            && !event.isOwn()
                            && event.isIn('R')
                            && next(event, 1, "dlv") != null
                            && next(event, 1, "dlv").get("c").equals(event.get("c"))))),
    /** Gaps are allowed for the messages of departed senders, but not for those of members. */
    HOLE_OF_A_MEMBER(EnumSet.of(EvsProperty.NO_HOLES_BUT_DEPARTED), EnumSet.of(EvsProperty.SAFE), (trace, random) -> {
        final Event later = trace.any(
                random,
                event -> event.is("dlv")
                        && event.isIn('T')
                        && !holes(trace, event).isEmpty());
        if (later == null) {
            return false;
        }
        final Event hole = holes(trace, later).get(0);
        trace.all(event -> event.is("conf") && event.get("id").equals(later.get("c")))
                .forEach(event -> event.set("members", event.get("members") + ',' + hole.get("p")));
        return true;
    }),
    PAYLOAD_DIFFERS(EnumSet.of(EvsProperty.ONE_MESSAGE_A_NUMBER), none(), (trace, random) -> {
        final Event delivery = trace.any(random, event -> event.is("dlv") || event.is("repeat"));
        return delivery != null && delivery.set("h", "1") != null;
    }),
    SEQUENCE_DIFFERS(EnumSet.of(EvsProperty.ONE_MESSAGE_A_NUMBER), none(), (trace, random) -> {
        final Event delivery = trace.any(random, event -> event.is("dlv"));
        return delivery != null && delivery.set("seq", Long.toString(delivery.seq() + 1)) != null;
    });

    private final Fault fault;

    DeliveryMutation(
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

    private static boolean moved(final Event event, final int at) {
        event.move(at);
        return true;
    }

    private static boolean dropped(final Event event) {
        if (event != null) {
            event.remove();
        }
        return event != null;
    }

    /** Returns whether the event delivers another process's message and is the process's last delivery on that ring. */
    private static boolean isLastOfRing(final Event event) {
        return event.is("dlv")
                && !event.isOwn()
                && (next(event, 1, "dlv") == null
                        || !next(event, 1, "dlv").ring().equals(event.ring()));
    }

    private static Event nextRegular(final Event event) {
        Event change = next(event, 1, "conf", "fail");
        while (change != null && change.is("conf") && change.get("id").charAt(0) == 'T') {
            change = next(change, 1, "conf", "fail");
        }
        return change == null || change.is("fail") ? null : change;
    }

    private static String nextConfiguration(final Event event) {
        final Event change = next(event, 1, "conf", "fail");
        return change == null || change.is("fail") ? "" : change.get("id");
    }

    private static String service(final TraceEditor trace, final Event delivery) {
        final Event send = trace.sendOf(delivery);
        return send == null ? "" : send.get("svc");
    }

    private static boolean isDeliveredBy(final List<Event> process, final Event delivery) {
        return process.stream()
                .anyMatch(event -> event.is("dlv") && event.get("m").equals(delivery.get("m")));
    }

    private static boolean isDeliveredByAnother(final TraceEditor trace, final Event delivery) {
        return trace.processes.stream()
                .anyMatch(process -> process != delivery.process && isDeliveredBy(process, delivery));
    }

    private static boolean hasAbsent(final TraceEditor trace, final String configuration) {
        final List<Event> installed =
                trace.all(event -> event.is("conf") && event.get("id").equals(configuration));
        return installed.get(0).members().stream()
                .anyMatch(id ->
                        installed.stream().noneMatch(event -> event.get("p").equals(id)));
    }

    /** Inserts an event for a new message that has the highest sequence number on its ring. */
    private static void newMessage(
            final TraceEditor trace, final Event like, final int at, final String kind, final String configuration) {
        final String ring = TraceEditor.regularOf(configuration);
        final long highest = trace
                .all(event ->
                        (event.is("send") || event.is("dlv") && !event.get("m").endsWith(".99999"))
                                && event.ring().equals(ring))
                .stream()
                .mapToLong(Event::seq)
                .max()
                .orElse(0);
        final Event event = like.copy(at).set("ev", kind);
        event.values.keySet().retainAll(List.of("p", "inc", "i", "ev"));
        event.set("m", event.get("p") + '.' + event.get("inc") + ".99999")
                .set("c", configuration)
                .set("seq", Long.toString(highest + 1))
                .set("h", "0");
        if (kind.equals("send")) {
            event.set("svc", "agreed");
        }
    }

    /**
     * Returns the sends of departed processes that a process skipped before a delivery in a transitional configuration.
     */
    private static List<Event> holes(final TraceEditor trace, final Event later) {
        final List<String> members = next(later, -1, "conf").members();
        return trace.all(event -> event.is("send")
                && event.get("c").equals(later.ring())
                && event.seq() < later.seq()
                && !members.contains(event.get("p"))
                && !isDeliveredBy(later.process, event));
    }

    private static boolean deliverAfterHole(final TraceEditor trace, final Random random) {
        final Event later = trace.any(
                random,
                event -> event.is("conf")
                        && event.get("id").charAt(0) == 'T'
                        && !event.get("prev").equals("-")
                        && missed(trace, event).size() > 1);
        if (later == null) {
            return false;
        }
        final Event send = missed(trace, later).get(1);
        for (final Event change :
                trace.all(event -> event.is("conf") && event.get("id").equals(later.get("id")))) {
            Event before = change;
            while (next(before, 1, "dlv", "conf", "fail").is("dlv")
                    && next(before, 1, "dlv").seq() < send.seq()) {
                before = next(before, 1, "dlv");
            }
            final Event added = change.copy(before.at() + 1);
            added.values.keySet().retainAll(List.of("p", "inc", "i"));
            added.set("ev", "dlv")
                    .set("m", send.get("m"))
                    .set("c", later.get("id"))
                    .set("seq", send.get("seq"))
                    .set("h", send.get("h"));
        }
        return true;
    }

    /** Returns the sends of one departed process that no member of a transitional configuration delivered. */
    private static List<Event> missed(final TraceEditor trace, final Event change) {
        final List<Event> missed = trace.all(event -> event.is("send")
                && event.get("c").equals(TraceEditor.regularOf(change.get("id")))
                && !change.members().contains(event.get("p"))
                && trace.all(other -> other.is("conf") && other.get("id").equals(change.get("id"))).stream()
                        .noneMatch(other -> isDeliveredBy(other.process, event)));
        return missed.stream()
                .filter(event -> event.process == missed.get(0).process)
                .toList();
    }
}
