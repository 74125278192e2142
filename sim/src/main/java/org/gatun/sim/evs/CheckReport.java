package org.gatun.sim.evs;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The checker's results for one or more traces: for each property, how often it applied, how often it was violated, and
 * the first counterexample. Not thread-safe.
 */
public final class CheckReport {
    private final long[] exercised = new long[EvsProperty.values().length];
    private final long[] broken = new long[EvsProperty.values().length];
    private final Map<EvsProperty, List<String>> counterexamples = new EnumMap<>(EvsProperty.class);
    private final Set<EvsProperty> inconclusive = EnumSet.noneOf(EvsProperty.class);

    void exercised(final EvsProperty property) {
        exercised[property.ordinal()]++;
    }

    void exercised(final EvsProperty property, final long times) {
        exercised[property.ordinal()] += times;
    }

    /** Counts a violation. Keeps the description and events of the first one. */
    void broken(final EvsProperty property, final String description, final EventRef... events) {
        if (broken[property.ordinal()]++ == 0) {
            final List<String> lines = new ArrayList<>();
            lines.add(description);
            for (final EventRef event : events) {
                lines.add(event.line());
            }
            counterexamples.put(property, lines);
        }
    }

    /** Counts a violation, with its counterexample given as lines. */
    void broken(final EvsProperty property, final List<String> lines) {
        if (broken[property.ordinal()]++ == 0) {
            counterexamples.put(property, List.copyOf(lines));
        }
    }

    /** Marks all properties that need a settled trace as inconclusive. */
    void markInconclusive() {
        for (final EvsProperty property : EvsProperty.values()) {
            if (property.needsSettled) {
                inconclusive.add(property);
            }
        }
    }

    void markInconclusive(final EvsProperty property) {
        inconclusive.add(property);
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
        return counterexamples.getOrDefault(property, List.of());
    }

    public Set<EvsProperty> violated() {
        final Set<EvsProperty> violated = EnumSet.noneOf(EvsProperty.class);
        for (final EvsProperty property : EvsProperty.values()) {
            if (broken[property.ordinal()] > 0) {
                violated.add(property);
            }
        }
        return violated;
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
