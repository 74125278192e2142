package org.gatun.sim.evs;

import static org.gatun.sim.evs.TraceEditor.next;

import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.gatun.sim.evs.TraceEditor.Event;

/** Trace mutations that falsify configuration changes, failures and primary components. */
enum ConfigurationMutation implements TraceMutation {
    FAILURE_DROPPED(EnumSet.of(EvsProperty.SEQUENTIAL), EnumSet.of(EvsProperty.SAFE), (trace, random) -> {
        final Event failure = trace.any(random, event -> event.is("fail"));
        if (failure != null) {
            failure.remove();
        }
        return failure != null;
    }),
    FAILED_TWICE(EnumSet.of(EvsProperty.CLAIMED_CONFIGURATION), none(), (trace, random) -> {
        final Event failure = trace.any(random, event -> event.is("fail"));
        return failure != null && failure.copy(failure.at() + 1) != null;
    }),
    LAST_MEMBER_FAILS(EnumSet.of(EvsProperty.LAST_CONFIGURATION), none(), (trace, random) -> {
        final Event last = trace.any(random, event -> event.is("settled"));
        final Event failure = last.copy(last.at() + 1).set("ev", "fail");
        failure.set("c", next(failure, -1, "conf").get("id"));
        return true;
    }),
    /** One process installs a ring of its own without the other members noticing. */
    ONE_MEMBER_INSTALLS_NEW_RING(EnumSet.of(EvsProperty.LAST_CONFIGURATION), none(), (trace, random) -> {
        final Event last = trace.any(random, event -> event.is("settled"));
        final String before = next(last, -1, "conf").get("id");
        final Event change = last.copy(last.at())
                .set("ev", "conf")
                .set("id", "R:" + last.get("p") + ".ffff")
                .set("prev", before)
                .set("members", last.get("p"));
        return change.at() >= 0;
    }),
    OTHER_PREDECESSOR(EnumSet.of(EvsProperty.CLAIMED_CONFIGURATION), none(), (trace, random) -> {
        final Event change = trace.any(
                random, event -> event.is("conf") && !event.get("prev").equals("-"));
        return change != null && change.set("prev", change.get("id")) != null;
    }),
    INSTALLED_BY_NON_MEMBER(
            EnumSet.of(EvsProperty.CLAIMED_CONFIGURATION),
            EnumSet.of(
                    EvsProperty.SAFE,
                    EvsProperty.SAFE_INSTALLED,
                    EvsProperty.NO_HOLES_BUT_DEPARTED,
                    EvsProperty.PRIMARY_UNIQUE,
                    EvsProperty.PRIMARY_CONTINUOUS),
            (trace, random) -> {
                final Event change = trace.any(random, event -> event.is("conf") && next(event, 1, "conf") != null);
                return change != null
                        && renamed(
                                trace.all(event ->
                                        event.is("conf") && event.get("id").equals(change.get("id"))),
                                change.get("p"));
            }),
    MEMBER_LIST_DIFFERS(
            EnumSet.of(EvsProperty.CONSENSUS),
            EnumSet.of(
                    EvsProperty.SAFE,
                    EvsProperty.SAFE_INSTALLED,
                    EvsProperty.PRIMARY_UNIQUE,
                    EvsProperty.PRIMARY_CONTINUOUS),
            (trace, random) -> {
                final Event change = trace.any(
                        random,
                        event -> event.is("conf")
                                && next(event, 1, "conf") != null
                                && trace.all(other -> other != event
                                                        && other.is("conf")
                                                        && other.get("id").equals(event.get("id")))
                                                .size()
                                        > 0);
                return change != null
                        && renamed(
                                List.of(change),
                                change.members().stream()
                                        .filter(id -> !id.equals(change.get("p")))
                                        .findAny()
                                        .get());
            }),
    /** Installing a ring twice also violates the rule that ring numbers increase. */
    INSTALLED_TWICE(EnumSet.of(EvsProperty.UNIQUE_CONFIGURATION, EvsProperty.RINGS_GROW), none(), (trace, random) -> {
        final Event change =
                trace.any(random, event -> event.is("conf") && event.get("id").charAt(0) == 'R');
        change.copy(change.at() + 1).set("prev", change.get("id"));
        return true;
    }),
    RING_WITH_AN_OLD_NUMBER(
            EnumSet.of(EvsProperty.RINGS_GROW), EnumSet.of(EvsProperty.TOKENS_GROW), (trace, random) -> {
                final Event change = trace.any(
                        random,
                        event -> event.is("conf")
                                && event.get("id").charAt(0) == 'R'
                                && trace
                                        .all(other -> other.is("conf")
                                                && other.get("id").equals(event.get("id")))
                                        .stream()
                                        .allMatch(other -> next(
                                                        next(other, -1, "conf") == null
                                                                ? other
                                                                : next(other, -1, "conf"),
                                                        -1,
                                                        "conf")
                                                != null));
                if (change == null) {
                    return false;
                }
                final String ring = change.get("id").substring(2);
                trace.all(event -> true)
                        .forEach(event -> event.values.replaceAll((name, value) -> value.matches("[RT]:.*")
                                ? value.replaceAll("([:/])" + ring.replace(".", "\\.") + "(?![0-9a-f])", "$19.1")
                                : value));
                return true;
            }),
    TWO_PRIMARIES(EnumSet.of(EvsProperty.PRIMARY_UNIQUE), none(), (trace, random) -> {
        final Event other = trace.any(
                random,
                event -> event.is("quorum")
                        && event.get("quorate").equals("0")
                        && trace
                                .all(primary -> primary.is("quorum")
                                        && primary.get("quorate").equals("1"))
                                .stream()
                                .anyMatch(primary -> areSplitFromOneRing(trace, event.get("c"), primary.get("c"))));
        return other != null && other.set("quorate", "1") != null;
    });

    private final Fault fault;

    ConfigurationMutation(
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

    private static boolean renamed(final List<Event> changes, final String id) {
        for (final Event change : changes) {
            change.set(
                    "members",
                    String.join(
                            ",",
                            change.members().stream()
                                    .map(member -> member.equals(id) ? "77" : member)
                                    .toList()));
        }
        return true;
    }

    /** Returns whether two rings are disjoint and all their members came directly from the same ring. */
    private static boolean areSplitFromOneRing(final TraceEditor trace, final String one, final String other) {
        final List<Event> ones =
                trace.all(event -> event.is("conf") && event.get("id").equals(one));
        final List<Event> others =
                trace.all(event -> event.is("conf") && event.get("id").equals(other));
        final List<String> before = Stream.concat(ones.stream(), others.stream())
                .map(event -> TraceEditor.regularOf(event.get("prev")))
                .distinct()
                .toList();
        return ones.get(0).members().stream().noneMatch(others.get(0).members()::contains)
                && before.size() == 1
                && before.get(0).startsWith("R:");
    }
}
