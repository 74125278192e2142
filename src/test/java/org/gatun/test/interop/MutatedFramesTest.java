package org.gatun.test.interop;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.GarbageSender;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Sends randomly mutated real frames, including joins, which an engine must accept because they are not authenticated.
 * The nodes must survive and end up in one ring. Runs on Gatun-only rings, because C corosync 3.1.7 overflows a stack
 * buffer when the lists of joins together exceed its capacity.
 */
@Tag("interop")
@ParameterizedClass(name = "{0}", allowZeroInvocations = true)
@MethodSource("mixes")
@Tag("busy")
class MutatedFramesTest extends InvalidDatagramTestBase {
    static Stream<EngineMix> mixes() {
        return EngineMix.selected("GGG").filter(mix -> mix.letters().matches("G+"));
    }

    @Test
    void shouldBeOneRingAgainWhenFramesWereMutated() {
        sendWithoutGrowth(GarbageSender.Kind.ANY, 20);
        // A broken ring is still reported until its timeouts expire. One that delivers a marker afterwards is alive.
        final AtomicInteger markers = new AtomicInteger();
        Await.until(
                "a ring that works",
                () -> {
                    final String ring = cluster().awaitRing(nodes());
                    group().mark(target().nodeId(), "probe" + markers.incrementAndGet(), List.of(target().nodeId()));
                    return ring.equals(cluster().awaitRing(nodes()))
                            ? Optional.empty()
                            : Optional.of("the ring " + ring + " has ended");
                },
                cluster()::diagnosis);
        group().awaitMembers(nodes());
        assertMessagesFlow("after");
    }
}
