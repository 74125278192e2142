package org.gatun.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.gatun.Group;
import org.gatun.Member;
import org.gatun.View;
import org.gatun.spi.DatagramGroup;
import org.gatun.spi.DatagramListener;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks datagrams and the end-of-ring marker with real engines. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class DatagramGroupTest {
    @RegisterExtension
    final TestCluster cluster = new TestCluster(3);

    /** A group member that records its events, and multicasts from the view that follows the end of a ring. */
    private static final class Recorder implements DatagramListener {
        final List<String> events = new CopyOnWriteArrayList<>();
        volatile DatagramGroup group;

        @Override
        public void onJoin(final Group joined) {
            group = (DatagramGroup) joined;
        }

        @Override
        public void onMessage(final Member from, final ByteBuffer message) {
            events.add(UTF_8.decode(message).toString());
        }

        @Override
        public void onDatagram(final Member from, final ByteBuffer datagram) {
            events.add(datagram.remaining() + " bytes from " + from.nodeId());
        }

        @Override
        public void onRingEnd() {
            events.add("end");
        }

        @Override
        public void onView(final View view) {
            events.add("view of " + view.members().size());
            if (events.contains("end")) {
                group.send("hello");
            }
        }
    }

    private List<Recorder> join(final int nodes) {
        final List<Recorder> all = Stream.generate(Recorder::new).limit(nodes).toList();
        for (int node = 1; node <= nodes; node++) {
            cluster.connect(node).join("test", all.get(node - 1));
        }
        cluster.await(() -> all.stream().allMatch(each -> each.events.contains("view of " + nodes)));
        all.forEach(each -> each.events.clear());
        return all;
    }

    @Test
    void shouldDeliverDatagramOnlyToItsTarget() {
        final List<Recorder> all = join(3);
        final DatagramGroup group = all.getFirst().group;
        for (final int target : new int[] {0, 1, 2, 9}) {
            assertTrue(group.offerDatagram(target, ByteBuffer.allocate(DatagramGroup.MAX_DATAGRAM_BYTES)));
        }
        group.send("last");
        cluster.await(() -> all.stream().allMatch(each -> each.events.contains("last")));
        cluster.await(() -> all.get(1).events.contains("8192 bytes from 1"));
        assertEquals(
                List.of(1, 2, 1), all.stream().map(each -> each.events.size()).toList());
    }

    @Test
    void shouldReportRingEndAndViewWhenTheGroupIsUnchanged() {
        final List<Recorder> all = join(2);
        cluster.crash(3);
        for (final Recorder each : all) {
            cluster.await(() -> each.events.size() >= 4);
            assertEquals(List.of("end", "view of 2", "hello", "hello"), each.events);
        }
    }
}
