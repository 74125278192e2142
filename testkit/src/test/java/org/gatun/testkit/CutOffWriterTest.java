package org.gatun.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.gatun.Gatun;
import org.gatun.Group;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that a listener of the Java library cannot take a write that only its own node has for a completed one. */
final class CutOffWriterTest {
    @RegisterExtension
    final TestCluster cluster = new TestCluster(3);

    @Test
    void shouldDeliverAnUnconfirmedWriteWithoutQuorum() {
        final AtomicReference<Group> group = new AtomicReference<>();
        final List<Boolean> quorumAtDelivery = new CopyOnWriteArrayList<>();
        try (Gatun gatun = cluster.connect(1)) {
            group.set(gatun.join(
                    "g", (_, _) -> quorumAtDelivery.add(group.get().view().isQuorate())));
            cluster.await(() -> group.get().view().isQuorate());
            // A steady writer has reserved sequence numbers, and so sends without the token.
            for (int i = 0; i < 20; i++) {
                group.get().send("confirmed");
                cluster.await(() -> quorumAtDelivery.contains(true));
                quorumAtDelivery.clear();
            }

            // The reservation lapses unless the token has confirmed the last message, which no client can observe.
            final long confirmedNs = System.nanoTime() + 100_000_000L;
            cluster.await(() -> System.nanoTime() - confirmedNs > 0);
            cluster.partition(1);
            group.get().send("unconfirmed");
            cluster.await(() -> !quorumAtDelivery.isEmpty());

            cluster.heal();
            cluster.await(() -> group.get().view().isQuorate());
            assertEquals(List.of(false), quorumAtDelivery);
        }
    }
}
