package org.gatun.impl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.gatun.Gatun;
import org.gatun.GatunException;
import org.gatun.Group;
import org.gatun.GroupListener;
import org.gatun.Member;
import org.gatun.View;
import org.gatun.ipc.api.CsError;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

/**
 * The fixture for tests of instances on a {@link MemoryCluster}. Most tests poll their instances themselves, so that
 * events have a deterministic order.
 */
@Timeout(value = 30, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
abstract class DefaultGatunTestBase {
    static final int PID = (int) ProcessHandle.current().pid();
    static final Duration WAIT_TIMEOUT = Duration.ofSeconds(10);

    final MemoryCluster cluster = new MemoryCluster();
    final MemoryCluster.Engine engine1 = cluster.engine(1);
    final MemoryCluster.Engine engine2 = cluster.engine(2);

    /** A listener that records each event as text. */
    static final class RecordingListener implements GroupListener {
        final List<String> all = Collections.synchronizedList(new ArrayList<>());
        final List<View> views = Collections.synchronizedList(new ArrayList<>());

        @Override
        public void onMessage(final Member from, final ByteBuffer message) {
            all.add(from.nodeId() + ": " + UTF_8.decode(message));
        }

        @Override
        public void onView(final View view) {
            all.add(nodes(view.members()) + " +" + nodes(view.joined()) + " -" + nodes(view.left()));
            views.add(view);
        }

        @Override
        public void onQuorum(final View view) {
            all.add(nodes(view.members()) + (view.isQuorate() ? " quorate" : " not quorate"));
        }

        @Override
        public void onDisconnect() {
            all.add("disconnected");
        }

        private static List<Integer> nodes(final List<Member> members) {
            return members.stream().map(Member::nodeId).toList();
        }

        /** Returns whether each recorded view was quorate. */
        List<Boolean> quorum() {
            return views.stream().map(View::isQuorate).toList();
        }

        List<String> take() {
            final List<String> taken = List.copyOf(all);
            all.clear();
            return taken;
        }
    }

    static Gatun polled(final MemoryCluster.Engine engine) {
        return engine.startPolledInstance(WAIT_TIMEOUT);
    }

    static Gatun threaded(final MemoryCluster.Engine engine) {
        return engine.startInstance(WAIT_TIMEOUT);
    }

    /** Dispatches all pending events. */
    static void pollAll(final Gatun... instances) {
        for (final Gatun instance : instances) {
            while (instance.poll(Duration.ZERO) > 0) {
                // Poll until no events are left.
            }
        }
    }

    /** Joins both instances to a group, and clears the events that the first has recorded. */
    static Group joinBoth(final Gatun gatun1, final RecordingListener recorded, final Gatun gatun2) {
        final Group group = gatun1.join("g", recorded);
        gatun2.join("g", new RecordingListener());
        pollAll(gatun1);
        recorded.take();
        return group;
    }

    static void await(final CountDownLatch latch) {
        try {
            latch.await();
        } catch (final InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** Waits until the instance's thread has left the event loop and closed the event poller. */
    static void awaitEnd(final MemoryCluster.Engine engine) {
        while (!engine.isPollerClosed()) {
            Thread.onSpinWait();
        }
    }

    static CsError error(final Executable call) {
        return assertThrows(GatunException.class, call).error();
    }
}
