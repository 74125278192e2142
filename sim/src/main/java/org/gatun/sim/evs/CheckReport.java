package org.gatun.sim.evs;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The checker's results for one or more traces: for each property, how often it applied, how often it was violated, and
 * the first counterexample. Not thread-safe.
 */
public final class CheckReport {
    private final long[] exercised = new long[EvsProperty.values().length];
    private final long[] broken = new long[EvsProperty.values().length];
    private final Map<EvsProperty, Counterexample> counterexamples = new EnumMap<>(EvsProperty.class);
    private final Set<EvsProperty> inconclusive = EnumSet.noneOf(EvsProperty.class);

    private record Counterexample(String description, List<TraceEvent> events, boolean inPairs) {}

    void exercised(final EvsProperty property) {
        exercised[property.ordinal()]++;
    }

    void exercised(final EvsProperty property, final long times) {
        exercised[property.ordinal()] += times;
    }

    /** Counts that a property applies, and a violation unless it holds. See {@link #broken}. */
    void check(final EvsProperty property, final boolean holds, final String description, final TraceEvent... events) {
        exercised(property);
        if (!holds) {
            broken(property, description, events);
        }
    }

    /** Counts a violation. Keeps the description of the first one, and those of its events that are not null. */
    void broken(final EvsProperty property, final String description, final TraceEvent... events) {
        if (broken[property.ordinal()]++ == 0) {
            final List<TraceEvent> known =
                    Arrays.stream(events).filter(Objects::nonNull).toList();
            counterexamples.put(property, new Counterexample(description, known, /* inPairs= */ false));
        }
    }

    /** Counts a violation whose counterexample is a shortest cycle of a graph. */
    void cycle(final EvsProperty property, final PrecedenceGraph graph) {
        final List<TraceEvent> pairs = graph.shortestCycle().stream()
                .flatMap(edge -> Stream.of(edge.first(), edge.second()))
                .toList();
        final String description = "a cycle of " + pairs.size() / 2
                + ": in each pair the first event is before the second, the next pair starts where it ends";
        broken[property.ordinal()]++;
        counterexamples.putIfAbsent(property, new Counterexample(description, pairs, /* inPairs= */ true));
    }

    /** Marks properties that can be checked only after faults have ended and the system is idle. */
    void markInconclusive(final EvsProperty... properties) {
        inconclusive.addAll(List.of(properties));
    }

    /** Discards the results for a property that this trace is not required to satisfy. */
    public void waive(final EvsProperty property) {
        exercised[property.ordinal()] = 0;
        broken[property.ordinal()] = 0;
        counterexamples.remove(property);
    }

    public Verdict verdict(final EvsProperty property) {
        if (broken[property.ordinal()] > 0) {
            return Verdict.VIOLATED;
        }
        if (inconclusive.contains(property)) {
            return Verdict.OPEN;
        }
        return exercised[property.ordinal()] == 0 ? Verdict.NOT_EXERCISED : Verdict.HELD;
    }

    /** Returns how often the property's precondition occurred. */
    public long exercisedCount(final EvsProperty property) {
        return exercised[property.ordinal()];
    }

    /**
     * Returns the first counterexample of a property: a description, then the events as trace lines. Empty if the
     * property was not violated.
     */
    public List<String> counterexample(final EvsProperty property) {
        final Counterexample first = counterexamples.get(property);
        final List<String> lines = new ArrayList<>();
        if (first != null) {
            lines.add(first.description);
            first.events.forEach(event ->
                    lines.add((first.inPairs && lines.size() % 2 == 0 ? "  -> " : "") + event.line()));
        }
        return lines;
    }

    /** Returns the violated properties, in a new set. */
    public Set<EvsProperty> violated() {
        return new TreeSet<>(counterexamples.keySet());
    }

    /**
     * Returns the table rows of the violated properties with their counterexamples, or an empty string if there are
     * none.
     */
    public String broken() {
        final StringBuilder text = new StringBuilder();
        violated().forEach(property -> append(text, property));
        return text.toString();
    }

    /**
     * Asserts that no property was violated.
     *
     * @throws AssertionError with the whole report otherwise
     */
    public void requireHeld() {
        if (!violated().isEmpty()) {
            throw new AssertionError("broken: " + violated() + '\n' + this);
        }
    }

    /** Adds the results for another trace. */
    public void add(final CheckReport other) {
        for (int i = 0; i < exercised.length; i++) {
            exercised[i] += other.exercised[i];
            broken[i] += other.broken[i];
        }
        other.counterexamples.forEach(counterexamples::putIfAbsent);
        inconclusive.addAll(other.inconclusive);
    }

    /**
     * Checks {@link EvsProperty#ANY_START}.
     *
     * @param other the report for the same run with different initial sequence numbers
     */
    public void compareStart(final CheckReport other) {
        for (final EvsProperty property : EvsProperty.values()) {
            if (property != EvsProperty.ANY_START) {
                exercised(EvsProperty.ANY_START);
                if (verdict(property) != other.verdict(property)
                        || exercisedCount(property) != other.exercisedCount(property)) {
                    broken(
                            EvsProperty.ANY_START,
                            "the result depends on the starting point: " + property + ", " + verdict(property) + ' '
                                    + exercisedCount(property) + ", " + other.verdict(property) + ' '
                                    + other.exercisedCount(property));
                }
            }
        }
    }

    /**
     * Returns a table with each property's number, verdict, exercise count and title, and a counterexample under each
     * violated one.
     */
    @Override
    public String toString() {
        final StringBuilder text = new StringBuilder();
        for (final EvsProperty property : EvsProperty.values()) {
            append(text, property);
        }
        return text.toString();
    }

    private void append(final StringBuilder text, final EvsProperty property) {
        text.append("%-11s %-13s %9d  %s%n"
                .formatted(property.number, verdict(property), exercisedCount(property), property.title));
        if (broken[property.ordinal()] > 1) {
            text.append("    broken ").append(broken[property.ordinal()]).append(" times; the first:\n");
        }
        counterexample(property)
                .forEach(line -> text.append("    ").append(line).append('\n'));
    }
}
