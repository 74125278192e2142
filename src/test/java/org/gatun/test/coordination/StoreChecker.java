package org.gatun.test.coordination;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.gatun.test.coordination.Call.Kind;

/**
 * Checks that the calls on a store are linearizable. The store's own list of changes, the <i>log</i>, proposes the order
 * of the writes, so no search is needed. The log is not trusted: each change needs a call of its own, and each result
 * must follow from the changes before it. A write without a result may take effect once, at any time after its
 * invocation, or never. Written values and added numbers must be unique.
 */
final class StoreChecker {
    /** The one key that holds a number. */
    static final String COUNTER = "counter";

    /** A call that has a result, and its place: {@code 2n} after n changes, and {@code 2n + 1} for the next change. */
    private record Placed(Call call, int place) {}

    private final List<Change> log;
    /** The keys after each number of changes. */
    private final List<NavigableMap<String, Change>> states = new ArrayList<>(List.of(new TreeMap<>()));
    /** The number of changes up to each revision. */
    private final NavigableMap<Long, Integer> counts = new TreeMap<>(Map.of(0L, 0));
    /** The position in the log of each call that has changed a key. */
    private final Map<String, Integer> effects = new HashMap<>();

    private StoreChecker(final List<Change> keys, final List<Change> log) {
        keys.forEach(entry -> states.getFirst().put(entry.key(), entry));
        this.log = log;
        for (final Change change : log) {
            require(change.revision() > counts.lastKey(), () -> "a revision does not grow: " + change);
            counts.put(change.revision(), states.size());
            final NavigableMap<String, Change> state = new TreeMap<>(states.getLast());
            state.compute(change.key(), (key, former) -> change.isDeletion() ? null : change);
            states.add(state);
        }
    }

    /**
     * Checks the calls on a store.
     *
     * @param keys the keys before the first call
     * @param log all changes, at least up to the last result
     * @return the keys after the last change
     * @throws AssertionError if the calls are not linearizable, or a watch has not returned exactly the changes
     */
    static List<Change> check(final List<Change> keys, final List<Change> log, final List<Call> calls) {
        final List<Call> byInvocation =
                calls.stream().sorted(Comparator.comparingLong(Call::invokedNs)).toList();
        final StoreChecker checker = new StoreChecker(keys, log);
        checker.findCauses(byInvocation);
        checker.checkOrder(byInvocation);
        calls.stream()
                .filter(call -> call.kind() == Kind.WATCH && call.hasResult())
                .forEach(checker::checkWatch);
        return List.copyOf(checker.states.getLast().values());
    }

    private void findCauses(final List<Call> calls) {
        // Deletions without a result are alike, so the earliest that is left fits best.
        final Map<String, List<Call>> unused = new HashMap<>();
        for (final Call call : calls) {
            final String signature = switch (call.kind()) {
                case PUT, COMPARE_AND_SET -> call.id();
                case ADD -> "+" + call.argument();
                case DELETE -> call.hasResult() ? "@" + call.number() : "deleted";
                case GET, LIST, WATCH -> "read";
            };
            unused.computeIfAbsent(call.key() + " " + signature, _ -> new ArrayList<>())
                    .add(call);
        }
        for (int i = 0; i < log.size(); i++) {
            final Change change = log.get(i);
            final List<Call> causes = signatures(i).stream()
                    .map(signature -> unused.getOrDefault(change.key() + " " + signature, List.of()))
                    .filter(candidates -> !candidates.isEmpty())
                    .findFirst()
                    .orElseThrow(() -> new AssertionError("no call is left for the change " + change));
            final Call cause = causes.removeFirst();
            checkEffect(cause, i);
            effects.put(cause.id(), i);
        }
    }

    private List<String> signatures(final int position) {
        final Change change = log.get(position);
        if (change.isDeletion()) {
            return List.of("@" + change.revision(), "deleted");
        }
        return List.of(
                change.key().equals(COUNTER) ? "+" + (counter(position + 1) - counter(position)) : change.value());
    }

    private long counter(final int count) {
        final Change entry = states.get(count).get(COUNTER);
        return entry == null ? 0 : Long.parseLong(entry.value());
    }

    private long revisionOf(final String key, final int count) {
        final Change entry = states.get(count).get(key);
        return entry == null ? 0 : entry.revision();
    }

    private void checkEffect(final Call call, final int position) {
        final Change change = log.get(position);
        final long former = revisionOf(call.key(), position);
        require(
                call.kind() == Kind.COMPARE_AND_SET ? former == call.argument() : former != 0 || !change.isDeletion(),
                () -> "the condition was false: " + call + " has caused " + change);
        final long expected = call.kind() == Kind.ADD ? counter(position + 1) : change.revision();
        require(
                !call.hasResult() || call.number() == expected,
                () -> "wrong result: " + call + " has caused " + change);
    }

    /** Gives each call the first place that explains it, and is not before that of a call which had already returned. */
    private void checkOrder(final List<Call> byInvocation) {
        final PriorityQueue<Placed> running =
                new PriorityQueue<>(Comparator.comparingLong(placed -> placed.call.returnedNs()));
        int first = 0;
        for (final Call call : byInvocation) {
            while (!running.isEmpty() && running.peek().call.returnedNs() < call.invokedNs()) {
                first = Math.max(first, running.remove().place);
            }
            if (effects.containsKey(call.id()) || call.hasResult() && call.kind() != Kind.WATCH) {
                running.add(new Placed(call, place(call, first)));
            }
        }
    }

    private int place(final Call call, final int first) {
        final Integer effect = effects.get(call.id());
        if (effect == null) {
            for (int count = (first + 1) / 2; count <= log.size(); count++) {
                if (isExplained(call, count)) {
                    return 2 * count;
                }
            }
        } else if (2 * effect + 1 >= first) {
            return 2 * effect + 1;
        }
        throw new AssertionError(
                "not linearizable: " + call + " began after the keys were " + states.get((first + 1) / 2));
    }

    /** Returns whether a call that has changed nothing has the right result after a number of changes. */
    private boolean isExplained(final Call call, final int count) {
        final NavigableMap<String, Change> state = states.get(count);
        return switch (call.kind()) {
            case GET ->
                call.entries().equals(state.containsKey(call.key()) ? List.of(state.get(call.key())) : List.of());
            case LIST -> countAt(call.number()) == count && call.entries().equals(List.copyOf(state.values()));
            case COMPARE_AND_SET -> call.number() == 0 && revisionOf(call.key(), count) != call.argument();
            case DELETE -> call.number() == 0 && !state.containsKey(call.key());
            case PUT, ADD, WATCH -> false;
        };
    }

    private int countAt(final long revision) {
        return counts.floorEntry(revision).getValue();
    }

    private void checkWatch(final Call call) {
        require(call.number() >= call.argument(), () -> "a watch has gone back: " + call);
        final List<Change> expected = log.subList(countAt(call.argument()), countAt(call.number()));
        require(call.entries().equals(expected), () -> "a watch differs from the log: " + call + " and " + expected);
    }

    static void require(final boolean condition, final Supplier<String> violation) {
        if (!condition) {
            throw new AssertionError(violation.get());
        }
    }
}
