package org.gatun.test.replica;

import static org.gatun.test.engines.Await.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.gatun.Gatun;
import org.gatun.Replica;
import org.gatun.ReplicaOptions;
import org.gatun.StateMachine;
import org.gatun.examples.Counter;
import org.gatun.examples.Lock;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.test.coordination.StoreServerProgram;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.JavaProgram;
import org.gatun.test.hosts.HostThread;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests replicas beside daemons: their datagrams on each transport in a ring with a C member, and the examples. */
@Tag("interop")
@Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ReplicaInteropTest {
    /** A tenth of the stall bound. A lost vote is repeated at the next tick. */
    private static final Duration TICK = Duration.ofSeconds(1);

    private static final ReplicaOptions OPTIONS = ReplicaOptions.defaults()
            .withVoterCount(2)
            .withStallBound(TICK.multipliedBy(10))
            .withStartTimeout(TIMEOUT);
    private static final int COMMANDS = 20;
    private static final int STATE_BYTES = 2_000_000;

    /** A state that only a snapshot can change. */
    private static final class Blob implements StateMachine {
        private byte[] bytes = new byte[0];

        @Override
        public byte[] apply(final long index, final ByteBuffer command) {
            return null;
        }

        @Override
        public void snapshot(final OutputStream out) throws IOException {
            out.write(bytes);
        }

        @Override
        public void restore(final InputStream in) throws IOException {
            bytes = in.readAllBytes();
        }
    }

    @Test
    @Tag("latency")
    void shouldTransferAndCommitWithDatagramsOverUdpu() {
        shouldTransferAndCommitWithDatagrams("GGC", ClusterTransport.UDPU_IPV4);
    }

    /** The state is recovered from a snapshot, so it is in no log and must be transferred. */
    @Tag("full")
    @ParameterizedTest
    @CsvSource({"GGC, UDP_MULTICAST_IPV4", "LLC, KNET_IPV4", "GLC, KNET_IPV4"})
    @Tag("latency")
    void shouldTransferAndCommitWithDatagrams(final String mix, final ClusterTransport transport) {
        final byte[] state = new byte[STATE_BYTES];
        new Random(1).nextBytes(state);
        final Blob received = new Blob();
        try (Cluster cluster = new Cluster(new EngineMix(mix), ClusterSettings.QUICK.withTransport(transport), 80);
                HostThread host1 = new HostThread(cluster.start().engine(1).host());
                HostThread host2 = new HostThread(cluster.engine(2).host());
                Gatun gatun1 = host1.call(ReplicaInteropTest::connect);
                Gatun gatun2 = host2.call(ReplicaInteropTest::connect);
                Replica first = host1.call(() -> gatun1.replicate("blob", new Blob(), OPTIONS));
                Replica second = host2.call(() -> gatun2.replicate("blob", received, OPTIONS))) {
            final String ring = cluster.awaitRing(cluster.mix().nodeIds());
            first.recoverFromSnapshot(new ByteArrayInputStream(state), TIMEOUT);
            assertArrayEquals(state, second.read(() -> received.bytes, TIMEOUT));

            for (final Replica replica : List.of(first, second)) {
                final long startNs = System.nanoTime();
                for (int i = 0; i < COMMANDS; i++) {
                    replica.submit(new byte[1], TIMEOUT);
                }
                final Duration mean = Duration.ofNanos((System.nanoTime() - startNs) / COMMANDS);
                assertTrue(mean.compareTo(TICK.dividedBy(4)) < 0, () -> "a commit takes " + mean);
            }
            assertEquals(ring, cluster.awaitRing(cluster.mix().nodeIds()), cluster::diagnosis);
        }
    }

    private static Gatun connect() {
        return Gatun.builder().endpoint(IpcEndpoint.abstractNames()).connect();
    }

    /** The examples need a server on every node, and therefore a ring without C members. */
    @Test
    void shouldRunTheExamples(@TempDir final Path directory) {
        try (Cluster cluster = new Cluster(new EngineMix("GG"), ClusterSettings.QUICK, 81)) {
            cluster.start();
            try (JavaProgram first = startServer(cluster, 1, directory);
                    JavaProgram _ = startServer(cluster, 2, directory)) {
                first.command("1 create");
                first.await("1 true");
                checkCounter(cluster);
                checkLockIsReleasedWhenHolderDies(cluster);
            }
        }
    }

    private static JavaProgram startServer(final Cluster cluster, final int node, final Path directory) {
        return new JavaProgram(
                cluster.engine(node),
                StoreServerProgram.class,
                cluster::diagnosis,
                "jobs",
                directory.resolve("node" + node).toString());
    }

    private static void checkCounter(final Cluster cluster) {
        try (JavaProgram one = new JavaProgram(cluster.engine(1), Counter.class, cluster::diagnosis);
                JavaProgram two = new JavaProgram(cluster.engine(2), Counter.class, cluster::diagnosis)) {
            Await.until(
                    "two numbers of each",
                    () -> one.reports().size() >= 2 && two.reports().size() >= 2
                            ? Optional.empty()
                            : Optional.of(one.reports() + " and " + two.reports()),
                    cluster::diagnosis);
            final List<String> all = Stream.concat(one.reports().stream(), two.reports().stream())
                    .toList();
            assertEquals(all.size(), Set.copyOf(all).size(), () -> "a number twice: " + all);
            assertTrue(all.containsAll(List.of("1", "2", "3")), () -> "a number is missing: " + all);
        }
    }

    private static void checkLockIsReleasedWhenHolderDies(final Cluster cluster) {
        try (JavaProgram other = new JavaProgram(cluster.engine(2), Lock.class, cluster::diagnosis)) {
            try (JavaProgram holder = new JavaProgram(cluster.engine(1), Lock.class, cluster::diagnosis)) {
                holder.await("lock ");
                // The holder keeps the lock for a second, so it is killed while holding it.
            }
            try (JavaProgram next = new JavaProgram(cluster.engine(1), Lock.class, cluster::diagnosis)) {
                next.await("lock ");
                other.await("lock ");
            }
        }
    }
}
