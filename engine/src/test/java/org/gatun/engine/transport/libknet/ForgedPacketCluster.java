package org.gatun.engine.transport.libknet;

import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.Function;
import org.gatun.engine.FuzzInput;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.transport.RingTransport;

/**
 * A plaintext knet test cluster on the loopback interface: nodes 2 and 3 are real, and node 1 is an attacker that sends
 * arbitrary packets. Not thread-safe.
 */
final class ForgedPacketCluster implements AutoCloseable {
    private static final int PACKETS_MAX = 500;

    final KnetPacketForger forger;
    private final KnetNode two;
    private final KnetNode three;

    /** @param transport creates the knet transport of both real nodes */
    ForgedPacketCluster(final Path directory, final int port, final Function<TotemSettings, RingTransport> transport) {
        forger = new KnetPacketForger(1, port);
        two = new KnetNode(transport.apply(KnetNode.settings(directory, 2, 3, port, "")));
        three = new KnetNode(transport.apply(KnetNode.settings(directory, 3, 3, port, "")));
        awaitReachable();
    }

    /**
     * Sends forged packets generated from {@code bytes}, then asserts that node 2 still receives from node 3. The low
     * bits of each packet's first input byte select its kind.
     */
    void assertSurvives(final byte[] bytes, final Consumer<byte[]> sender) {
        final FuzzInput input = new FuzzInput(bytes);
        awaitReachable();
        for (int i = 0; i < PACKETS_MAX && input.hasRemaining(); i++) {
            switch (input.u8() & 3) {
                case 0 -> sender.accept(input.block());
                case 1 -> sender.accept(KnetPacketForger.withValidHeader(input.block()));
                case 2 -> {
                    forger.next();
                    sender.accept(forger.fragment(input.u8() & 7, input.u8(), input.u8(), input.u8() & 1, input.u8()));
                }
                default ->
                    sender.accept(
                            forger.fragment(input.u8(), input.u8(), input.u8(), input.u8(), input.u16() % 65_000));
            }
        }
        two.assertReceivesFrom(three);
    }

    /**
     * Waits until the nodes are reachable. Data is accepted only from reachable nodes, and forged control packets may
     * have taken a link down.
     */
    private void awaitReachable() {
        KnetNode.await(
                () -> {
                    forger.replyToProbes();
                    return two.reaches(1) && two.reaches(3) && three.reaches(2);
                },
                two,
                three);
    }

    @Override
    public void close() {
        forger.close();
        two.close();
        three.close();
    }
}
