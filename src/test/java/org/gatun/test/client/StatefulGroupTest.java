package org.gatun.test.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.gatun.Gatun;
import org.gatun.Member;
import org.gatun.StatefulListener;
import org.gatun.View;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.JavaProgram;
import org.gatun.test.engines.JavaPrograms;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Passes a state that needs a file from C corosync to Gatun, and back after the first holder has gone. */
@Tag("interop")
class StatefulGroupTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** Starts with a state of its own, and prints the hash of the one that it has when it is synchronized. */
    static final class Holder implements StatefulListener {
        private byte[] state;

        private static byte[] stateOf(final int seed) {
            final byte[] bytes = new byte[1_200_000];
            new Random(seed).nextBytes(bytes);
            return bytes;
        }

        @Override
        public void onMessage(final Member from, final ByteBuffer message) {
            throw new IllegalStateException("a message of the transfer has reached the listener");
        }

        @Override
        public void snapshot(final OutputStream out) throws IOException {
            out.write(state);
        }

        @Override
        public void restore(final InputStream in) throws IOException {
            state = in.readAllBytes();
        }

        @Override
        public void onSynchronized(final View view) {
            System.out.println("synchronized " + Arrays.hashCode(state));
        }

        public static void main(final String[] arguments) {
            final Holder holder = new Holder();
            holder.state = stateOf(Integer.parseInt(arguments[0]));
            try (Gatun gatun = Gatun.connect()) {
                gatun.join("state", holder).awaitClosed();
            }
        }
    }

    private static JavaProgram synchronize(final Cluster cluster, final int node, final int seed) {
        final JavaProgram program = new JavaProgram(
                cluster.engine(node), Holder.class, JavaPrograms.command(Holder.class, "" + seed), cluster::diagnosis);
        program.await("synchronized ", TIMEOUT);
        return program;
    }

    @Test
    void shouldTransferBetweenBothEngines() {
        final List<String> first = List.of("synchronized " + Arrays.hashCode(Holder.stateOf(1)));
        try (Cluster cluster =
                        new Cluster(new EngineMix("CG"), ClusterSettings.DEFAULT.withTokenMs(3000), 120).start();
                JavaProgram founder = synchronize(cluster, 1, 1);
                JavaProgram second = synchronize(cluster, 2, 2)) {
            ProcessHandle.of(founder.pid()).orElseThrow().destroyForcibly();
            try (JavaProgram third = synchronize(cluster, 1, 3)) {
                assertEquals(first, second.reports("synchronized "));
                assertEquals(first, third.reports("synchronized "));
            }
        }
    }
}
