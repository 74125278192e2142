package org.gatun.coordination.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class PrefixIndexTest {
    /** Enough additions for the filter to be rebuilt twice. */
    private static final int STEPS = 100_000;

    @Test
    void shouldFindWhatAComparisonWithEveryPrefixFinds() {
        final Random random = new Random(1);
        final PrefixIndex<Integer> index = new PrefixIndex<>();
        final Map<Integer, String> prefixes = new HashMap<>();
        // No key matches it until the end, so it must survive each rebuild.
        index.add("lasting", -1);
        for (int step = 0; step < STEPS; step++) {
            prefixes.put(step, text(random));
            index.add(prefixes.get(step), step);
            final int withdrawn = step - random.nextInt(20);
            if (prefixes.containsKey(withdrawn)) {
                index.remove(prefixes.remove(withdrawn), withdrawn);
            }
            final String key = text(random);
            final Set<Integer> expected = prefixes.keySet().stream()
                    .filter(value -> key.startsWith(prefixes.get(value)))
                    .collect(Collectors.toSet());
            assertEquals(expected, drain(index, key), key);
            prefixes.keySet().removeAll(expected);
        }
        final Set<Integer> lasting = drain(index, "lasting/key");
        lasting.removeAll(prefixes.keySet());
        assertEquals(Set.of(-1), lasting);
    }

    private static Set<Integer> drain(final PrefixIndex<Integer> index, final String key) {
        final Set<Integer> found = new HashSet<>();
        index.drainMatching(key, found::add);
        return found;
    }

    private static String text(final Random random) {
        final int length = random.nextInt(6);
        return new String(random.ints(length, 'a', 'd').toArray(), 0, length);
    }
}
