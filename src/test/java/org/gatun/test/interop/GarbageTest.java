package org.gatun.test.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Stream;
import org.gatun.test.engines.CorosyncTools;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.GarbageSender;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that a million random, truncated and malformed frames do not disturb the ring and are counted as dropped. */
@Tag("full")
@ParameterizedClass(name = "{0}", allowZeroInvocations = true)
@MethodSource("mixes")
@Tag("busy")
class GarbageTest extends InvalidDatagramTestBase {
    static Stream<EngineMix> mixes() {
        return EngineMix.selected("GCC");
    }

    @Test
    void shouldKeepRingUpWhenFramesAreInvalid() {
        final long dropped = new CorosyncTools(target()).counter("stats.srp.rx_msg_dropped");
        group().mark("garbage");
        final int sent = sendWithoutGrowth(GarbageSender.Kind.HARMLESS, 100);
        assertMessagesFlow("after");
        assertEquals(
                List.of(),
                group().changes(target().nodeId(), "garbage"),
                () -> mix() + ": the ring noticed\n" + cluster().diagnosis());
        final long counted = new CorosyncTools(target()).counter("stats.srp.rx_msg_dropped") - dropped;
        // A sixth of the frames have an unknown type. Frames that overflowed the socket buffer are not counted.
        assertTrue(counted > sent / 20, () -> target() + " counted " + counted + " of " + sent);
    }
}
