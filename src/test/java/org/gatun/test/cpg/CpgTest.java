package org.gatun.test.cpg;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.File;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.gatun.ipc.api.CsError;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.FileSyscalls;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.hosts.HostThread;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests the Java CPG client on two nodes with every mix of engines, beyond what {@link org.gatun.test.api.ApiTest}
 * compares. This process is a member on both nodes.
 */
@Tag("interop")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@ParameterizedClass(name = "{0}", allowZeroInvocations = true)
@MethodSource("mixes")
class CpgTest {
    private static final AtomicInteger NEXT = new AtomicInteger();

    @Parameter
    EngineMix mix;

    private Cluster cluster;
    private HostThread host1;
    private HostThread host2;

    static Stream<EngineMix> mixes() {
        return EngineMix.selected("CC", "GG", "GC", "CG");
    }

    @BeforeEach
    void start() {
        if (cluster == null) {
            // Start here and not once per class, so that a missing prerequisite is reported for each test.
            cluster = new Cluster(mix, ClusterSettings.QUICK, 11).start();
            host1 = new HostThread(cluster.engine(1).host());
            host2 = new HostThread(cluster.engine(2).host());
        }
    }

    @AfterParameterizedClassInvocation
    void stop() {
        if (cluster != null) {
            cluster.close();
            host1.close();
            host2.close();
            cluster = null;
        }
    }

    private static String newGroup() {
        return "group" + NEXT.incrementAndGet();
    }

    @Test
    void shouldDeliverTheSameOrderToAllMembers() {
        final String group = newGroup();
        final int count = 400;
        try (RecordingCpgClient one = new RecordingCpgClient(host1, /* initialTotemConfiguration= */ false);
                RecordingCpgClient two = new RecordingCpgClient(host2, /* initialTotemConfiguration= */ false)) {
            one.joined(group);
            two.joined(group);
            final Random random = new Random(5);
            final List<String> sent = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                final byte[] message = new byte[random.nextInt(i % 50 == 0 ? 60_000 : 2000)];
                random.nextBytes(message);
                final RecordingCpgClient sender = i % 3 == 0 ? one : two;
                sender.send(message);
                sent.add((sender == one ? 1 : 2) + " " + RecordingCpgClient.describe(message));
            }
            one.await("all delivered", () -> one.messages.size() == count);
            two.await("all delivered", () -> two.messages.size() == count);
            assertEquals(one.messages, two.messages);
            for (final String node : List.of("1 ", "2 ")) {
                assertEquals(
                        sent.stream().filter(m -> m.startsWith(node)).toList(),
                        one.messages.stream().filter(m -> m.startsWith(node)).toList());
            }
        }
    }

    @Test
    void shouldDeliverNoMessageThatWasOrderedBeforeTheJoin() {
        final String group = newGroup();
        try (RecordingCpgClient one = new RecordingCpgClient(host1, /* initialTotemConfiguration= */ false);
                RecordingCpgClient two = new RecordingCpgClient(host2, /* initialTotemConfiguration= */ false)) {
            one.joined(group);
            for (int i = 0; i < 50; i++) {
                one.send("before " + i);
            }
            one.await("own messages", () -> one.messages.size() == 50);
            two.joined(group);
            one.await("join seen", () -> one.changes.size() == 2);
            one.send("after");
            two.await("delivered", () -> !two.messages.isEmpty());
            assertEquals(List.of("1 after"), two.messages);
        }
    }

    @Test
    void shouldRejectOutOfBoundsMessage() {
        try (RecordingCpgClient one = new RecordingCpgClient(host1, /* initialTotemConfiguration= */ false);
                Arena arena = Arena.ofConfined()) {
            assertThrows(IndexOutOfBoundsException.class, () -> one.cpg().multicast(arena.allocate(10, 8), 1, 10));
        }
    }

    @Test
    void shouldMakeDescriptorReadableOnlyWhileEventsArePending() {
        try (RecordingCpgClient one = new RecordingCpgClient(host1, /* initialTotemConfiguration= */ false);
                Arena arena = Arena.ofConfined()) {
            one.joined(newGroup());
            assertEquals(0, one.cpg().dispatch(Integer.MAX_VALUE, 0));
            final MemorySegment poll = arena.allocate(LinuxAbi.SIZEOF_POLLFD, 4);
            FileSyscalls.setPollFd(poll, 0, one.cpg().fd(), LinuxAbi.POLLIN);
            one.send("a");
            one.send("b");
            one.send("c");
            assertEquals(1, FileSyscalls.poll(poll, 10_000));
            one.await("all delivered", () -> one.messages.size() == 3);
            assertEquals(List.of("1 a", "1 b", "1 c"), one.messages);
            // A notification byte may arrive after its event was consumed. One more dispatch drains it.
            one.await("descriptor is quiet", () -> {
                FileSyscalls.setPollFd(poll, 0, one.cpg().fd(), LinuxAbi.POLLIN);
                return FileSyscalls.poll(poll, 50) == 0;
            });
        }
    }

    @Test
    void shouldReportADeadNodeAndItsReturn() {
        final String group = newGroup();
        try (RecordingCpgClient one = new RecordingCpgClient(host1, /* initialTotemConfiguration= */ true)) {
            one.joined(group);
            final RecordingCpgClient two =
                    new RecordingCpgClient(host2, /* initialTotemConfiguration= */ false).joined(group);
            one.await("join seen", () -> one.changes.size() == 2);
            cluster.engine(2).kill();
            assertEquals(-CsError.LIBRARY.code(), two.awaitLoss());
            assertEquals(CsError.LIBRARY, two.cpg().multicast(Arena.ofAuto().allocate(8, 8), 0, 8));
            two.close();
            one.await("node down", () -> one.changes.size() == 3 && one.rings.size() == 2);
            assertEquals("[1] -[2:NODE_DOWN] +[]", one.changes.get(2));
            assertEquals(List.of("1.n [1, 2]", "1.n [1]"), one.rings);
            cluster.engine(2).start();
            cluster.awaitRing(List.of(1, 2));
            one.await("node back", () -> one.rings.size() >= 3);
            assertEquals("1.n [1, 2]", one.rings.getLast());
            assertEquals(3, one.changes.size());
            try (RecordingCpgClient back = new RecordingCpgClient(host2, /* initialTotemConfiguration= */ false)) {
                back.joined(group);
                assertEquals(List.of("[1,2] -[] +[2:JOIN]"), back.changes);
            }
        }
        assertEquals(List.of(), leftovers());
    }

    /** Returns the shared memory files that this process's connections to exited engines have left behind. */
    private static List<String> leftovers() {
        return sharedMemory("qb-[0-9]+-" + ProcessHandle.current().pid() + "-.*").stream()
                .filter(n -> ProcessHandle.of(Long.parseLong(n.split("-")[1])).isEmpty())
                .toList();
    }

    /** Returns the file names in /dev/shm that match the pattern. */
    private static List<String> sharedMemory(final String pattern) {
        return Arrays.stream(new File("/dev/shm").list())
                .filter(n -> n.matches(pattern))
                .sorted()
                .toList();
    }
}
