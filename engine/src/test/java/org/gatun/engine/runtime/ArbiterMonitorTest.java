package org.gatun.engine.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.gatun.engine.journal.VoteCount.Device;
import org.junit.jupiter.api.Test;

class ArbiterMonitorTest {
    private final ArbiterMonitor monitor = new ArbiterMonitor();

    private void assertPoll(final String result, final int queries, final String connection) {
        final List<Supplier<Runnable>> tasks = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            monitor.poll(_ -> result, (work, _) -> tasks.add(work));
        }
        assertEquals(queries, tasks.size());
        tasks.forEach(work -> work.get().run());
        assertEquals(connection, monitor.connection());
    }

    @Test
    void shouldQueryOnlyALiveDeviceAndRememberItsSilence() {
        assertPoll("connected", 0, "");
        monitor.onDeviceState(Device.VOTING);
        assertPoll("connected", 1, "connected");
        assertPoll("", 1, "");
        assertPoll("silent", 1, "silent");
        assertPoll("", 1, "silent");
        monitor.onDeviceState(Device.UNREGISTERED);
        assertPoll("connected", 0, "");
    }
}
