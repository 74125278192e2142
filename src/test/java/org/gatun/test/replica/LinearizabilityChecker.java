package org.gatun.test.replica;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Checks the history of a versioned register. Written values are unique and each result names its version, so there is
 * only one candidate order and no search is needed. A write without a result may take effect once, at any time after
 * its invocation, or never.
 */
final class LinearizabilityChecker {
    private LinearizabilityChecker() {}

    /**
     * Checks the calls on one state, which began with the given version and value.
     *
     * @throws AssertionError if they are not linearizable, or if the tokens do not grow with the versions
     */
    static void check(final long initialVersion, final String initialValue, final List<Operation> history) {
        final List<Operation> completed =
                history.stream().filter(Operation::hasResult).toList();
        final Map<Long, String> values = new HashMap<>(Map.of(initialVersion, initialValue));
        for (final Operation call : completed) {
            final long observedVersion = call.isWrite() ? call.version() - 1 : call.version();
            require(observedVersion >= initialVersion, () -> "older than the initial state: " + call);
            putValue(values, observedVersion, call.observed(), call);
            if (call.isWrite()) {
                putValue(values, call.version(), call.id(), call);
            }
        }
        final List<Operation> order = new ArrayList<>(effectiveWrites(initialVersion, values, history));
        completed.stream().filter(call -> !call.isWrite()).forEach(order::add);
        // Reads of one version may be in any order.
        order.sort(Comparator.comparingLong(Operation::version)
                .thenComparing(call -> !call.isWrite())
                .thenComparingLong(Operation::invokedNs));
        checkRealTimeOrder(order, "not linearizable");
        checkTokensGrow(order.stream()
                .filter(call -> call.isWrite() && call.hasResult())
                .toList());
    }

    /**
     * Checks the fencing tokens of a history, which may span several states.
     *
     * @throws AssertionError if a token repeats, or is lower than one that was returned before its call began
     */
    static void checkFencingTokens(final List<Operation> history) {
        final List<Operation> order = history.stream()
                .filter(call -> call.isWrite() && call.hasResult())
                .sorted(Comparator.comparingLong(Operation::token))
                .toList();
        checkTokensGrow(order);
        checkRealTimeOrder(order, "a token is lower than an earlier one");
    }

    /**
     * Checks a state that was recovered from a survivor. It has every write that the survivor knew to be committed. It may have
     * further ones, in an order of its own, because the survivor cannot know which of its last entries the others have committed.
     *
     * @param known the highest version that the survivor has seen committed; a call in the history has returned it
     * @param history the calls on the lost state
     * @throws AssertionError if the state lacks a known write, or its last write is unknown or has taken effect twice
     */
    static void checkRecovered(
            final long known, final long version, final String value, final List<Operation> history) {
        final Supplier<String> state =
                () -> "recovered " + value + " as version " + version + " after version " + known;
        require(version >= known, state);
        require(history.stream().anyMatch(call -> call.isWrite() && call.id().equals(value)), state);
        for (final Operation call : history) {
            if (call.hasResult() && call.version() <= known) {
                final boolean isSameValue = value.equals(call.isWrite() ? call.id() : call.observed());
                require(isSameValue == (call.version() == version), state);
            }
        }
    }

    private static void putValue(
            final Map<Long, String> values, final long version, final String value, final Operation call) {
        final String known = values.putIfAbsent(version, value);
        require(known == null || known.equals(value), () -> "two values of one version: " + known + " and " + call);
    }

    /** Returns the write that created each version after the initial one. */
    private static List<Operation> effectiveWrites(
            final long initialVersion, final Map<Long, String> values, final List<Operation> history) {
        final Map<String, Operation> unused =
                history.stream().filter(Operation::isWrite).collect(Collectors.toMap(Operation::id, call -> call));
        // If no call has observed a version, the earliest write that is left fits it best.
        final Deque<Operation> unobserved = unused.values().stream()
                .filter(call -> !call.hasResult() && !values.containsValue(call.id()))
                .sorted(Comparator.comparingLong(Operation::invokedNs))
                .collect(Collectors.toCollection(ArrayDeque::new));
        final long lastVersion = values.keySet().stream().max(Long::compare).orElseThrow();
        final List<Operation> writes = new ArrayList<>();
        for (long version = initialVersion + 1; version <= lastVersion; version++) {
            final Operation write =
                    values.containsKey(version) ? unused.remove(values.get(version)) : unobserved.poll();
            if (write == null) {
                throw new AssertionError("no write is left for version " + version + ": value=" + values.get(version));
            }
            writes.add(write.returned(write.returnedNs(), version, write.observed(), write.token()));
        }
        return writes;
    }

    private static void checkRealTimeOrder(final List<Operation> order, final String violation) {
        Operation lastInvoked = null;
        for (final Operation call : order) {
            if (lastInvoked == null || call.invokedNs() > lastInvoked.invokedNs()) {
                lastInvoked = call;
            }
            if (call.returnedNs() < lastInvoked.invokedNs()) {
                throw new AssertionError(violation + ": " + call + " returned before " + lastInvoked + " began");
            }
        }
    }

    private static void checkTokensGrow(final List<Operation> writes) {
        for (int i = 1; i < writes.size(); i++) {
            final List<Operation> pair = writes.subList(i - 1, i + 1);
            require(pair.getFirst().token() < pair.getLast().token(), () -> "a token does not grow: " + pair);
        }
    }

    private static void require(final boolean condition, final Supplier<String> violation) {
        if (!condition) {
            throw new AssertionError(violation.get());
        }
    }
}
