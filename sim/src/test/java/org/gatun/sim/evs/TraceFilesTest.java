package org.gatun.sim.evs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.gatun.engine.totem.RingId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the text form of traces. */
final class TraceFilesTest {
    private static final String GOOD = "p=1 inc=0 i=0 ev=conf id=R:1.2c prev=- members=1,2\n";

    @TempDir
    private Path directory;

    @Test
    void shouldRoundTripRingTrace() {
        requireSame(ModelCluster.settled(7, 6, 30));
    }

    @Test
    void shouldRoundTripClientTrace() {
        requireSame(ModelGroup.settled(7, 6, 30));
    }

    private void requireSame(final Trace trace) {
        final Trace parsed = new TraceEditor(trace).traceWithoutRenumbering();
        assertEquals(lines(trace), lines(parsed));
        assertEquals(
                EvsChecker.check(trace).toString(), EvsChecker.check(parsed).toString());
    }

    @Test
    void shouldWriteOneLinePerEvent() throws IOException {
        final Trace trace = new Trace();
        final ProcessTrace process = trace.process(1);
        process.install(ConfigurationId.regular(new RingId(1, 0x2c)), 1, 2);
        process.send(3, 4, -1, /* safe= */ true, 0xabc);
        trace.appendTo(directory);
        assertEquals(
                GOOD + "p=1 inc=0 i=1 ev=send m=1.3.4 c=R:1.2c seq=4294967295 svc=safe h=abc\n",
                Files.readString(directory.resolve("1.trace")));
    }

    private static String lines(final Trace trace) {
        final StringBuilder lines = new StringBuilder();
        for (final ProcessTrace process : trace.processes()) {
            for (final TraceEvent event : process.events) {
                lines.append(event.line()).append('\n');
            }
        }
        return lines.toString();
    }
}
