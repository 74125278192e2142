package org.gatun.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.gatun.Claim;
import org.gatun.DeliveryGuarantee;
import org.gatun.Group;
import org.gatun.SendStatus;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(60)
class ClaimTest {
    @RegisterExtension
    final TestCluster cluster = new TestCluster(2);

    private final List<Integer> received = new CopyOnWriteArrayList<>();

    private static SendStatus send(final Group group, final int value) {
        try (Claim claim = group.tryClaim(1)) {
            if (claim.status() != SendStatus.OK) {
                return claim.status();
            }
            claim.segment().set(ValueLayout.JAVA_BYTE, claim.offset(), (byte) value);
            return claim.commit();
        }
    }

    @ParameterizedTest
    @EnumSource(DeliveryGuarantee.class)
    void shouldSendOnlyCommittedClaimsAcrossAnEngineRestart(final DeliveryGuarantee guarantee) {
        final Group group = cluster.connect(1).join("g", guarantee, (_, message) -> received.add((int) message.get()));
        cluster.await(() -> send(group, 1) == SendStatus.OK);
        group.tryClaim(1).close();
        cluster.await(() -> received.size() == 1);
        try (Claim claim = group.tryClaim(1)) {
            cluster.restartEngine(1);
            claim.segment().set(ValueLayout.JAVA_BYTE, claim.offset(), (byte) 2);
            assertEquals(SendStatus.NO_ENGINE, claim.commit());
            assertThrows(IllegalStateException.class, claim::commit);
        }
        cluster.await(() -> send(group, 3) == SendStatus.OK);
        cluster.await(() -> received.size() == 2);
        assertEquals(List.of(1, 3), received);
    }

    @Test
    void shouldSayWhyItRefuses() {
        final Group group = cluster.builder(1).pollByCaller().connect().join("g", (_, _) -> {});
        final MemorySegment message = MemorySegment.ofArray(new byte[100_000]);
        cluster.pause(1);
        cluster.await(() -> group.trySend(message, 0, 100_000) == SendStatus.BACKPRESSURE);
        assertEquals(SendStatus.BACKPRESSURE, group.tryClaim(100_000).status());
        cluster.restartEngine(1);
        assertEquals(SendStatus.NO_ENGINE, group.trySend(message, 0, 1));
        assertEquals(SendStatus.NO_ENGINE, send(group, 1));
    }
}
