package org.gatun.engine.runtime.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

final class CoalescingTaskTest {
    private final Queue<Supplier<Runnable>> waiting = new ArrayDeque<>();
    private final List<String> results = new ArrayList<>();
    private int runs;
    private Runnable failed;
    private final CoalescingTask<Integer> work = new CoalescingTask<>(
            (run, whenFailed) -> {
                waiting.add(run);
                failed = whenFailed;
            },
            () -> ++runs,
            -1);

    private void request(final String requester) {
        work.request(run -> results.add(requester + run));
    }

    @Test
    void shouldCoalesceRequestsMadeBeforeRunStarts() {
        request("a");
        request("b");
        final Runnable first = waiting.remove().get();
        request("c");
        request("d");
        first.run();
        assertEquals(List.of("a1", "b1"), results);
        waiting.remove().get().run();
        assertEquals(List.of("a1", "b1", "c2", "d2"), results);
        assertEquals(0, waiting.size());
    }

    @Test
    void shouldCompleteAllRequestsWhenTaskFails() {
        request("a");
        request("b");
        failed.run();
        assertEquals(List.of("a-1", "b-1"), results);
    }
}
