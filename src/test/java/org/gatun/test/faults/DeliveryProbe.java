package org.gatun.test.faults;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.gatun.client.Cpg;
import org.gatun.client.CpgListener;
import org.gatun.client.CpgMember;
import org.gatun.client.CpgReason;
import org.gatun.client.CsException;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.test.hosts.Host;
import org.gatun.test.hosts.HostThread;

/**
 * A CPG member that numbers its messages and detects gaps in those it receives. It reconnects when it is disconnected.
 * A background thread dispatches events, while another thread sends.
 */
final class DeliveryProbe implements AutoCloseable {
    private static final String GROUP = "witnesses";
    private static final int RETRY_MS = 20;
    private static final int LENGTH = 256;

    private final int nodeId;
    private final HostThread host;
    private final MemorySegment message = Arena.ofAuto().allocate(LENGTH, 8);
    private final Map<Integer, Long> numbers = new HashMap<>();
    private final Thread dispatcher;
    private volatile boolean isOpen = true;
    private volatile Set<Integer> view = Set.of();
    private volatile int connections;
    private volatile int departures;
    private volatile String gap = "";
    /** Guarded by this, so that no send is in progress when it is closed. */
    private Cpg cpg;

    private long sent;

    DeliveryProbe(final Host host) {
        nodeId = host.index();
        this.host = new HostThread(host);
        dispatcher = Thread.ofPlatform().name("witness-" + nodeId).daemon().start(this::work);
    }

    private void work() {
        while (isOpen) {
            final Cpg opened = open();
            if (opened != null) {
                while (isOpen && opened.dispatch(Integer.MAX_VALUE, RETRY_MS) >= 0) {
                    continue;
                }
                disconnect(opened);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MS));
        }
    }

    private Cpg open() {
        try {
            synchronized (numbers) {
                numbers.clear();
            }
            final Cpg opened = host.call(() ->
                    Cpg.open(IpcEndpoint.abstractNames(), new Listener(), /* initialTotemConfiguration= */ false));
            if (opened.join(GROUP) != CsError.OK) {
                opened.close();
                return null;
            }
            synchronized (this) {
                cpg = opened;
                connections++;
            }
            return opened;
        } catch (final IllegalStateException e) {
            if (e.getCause() instanceof CsException) {
                return null;
            }
            throw e;
        }
    }

    private synchronized void disconnect(final Cpg opened) {
        cpg = null;
        view = Set.of();
        opened.close();
    }

    /** Sends the next message, and returns whether the engine accepted it. */
    synchronized boolean send() {
        if (cpg == null || !view.contains(nodeId)) {
            return false;
        }
        message.set(ValueLayout.JAVA_LONG, 0, sent + 1);
        if (cpg.multicast(message, 0, LENGTH) != CsError.OK) {
            return false;
        }
        sent++;
        return true;
    }

    /** Returns the number of the last accepted message. */
    synchronized long sent() {
        return sent;
    }

    /** Returns whether this message or a later one has been received from a node. */
    boolean hasReceived(final int from, final long number) {
        synchronized (numbers) {
            return numbers.getOrDefault(from, 0L) >= number;
        }
    }

    Set<Integer> view() {
        return view;
    }

    /** Returns how many times it has connected. */
    int connections() {
        return connections;
    }

    /** Returns how many members it has seen leave because their node went down. */
    int departures() {
        return departures;
    }

    /**
     * Describes the messages missed from a sender that stayed in its view, or returns an empty string if there are
     * none.
     */
    String gap() {
        return gap;
    }

    void clearGap() {
        gap = "";
    }

    @Override
    public String toString() {
        return "node " + nodeId + " sees " + view + (gap.isEmpty() ? "" : ", " + gap);
    }

    @Override
    public void close() {
        isOpen = false;
        try {
            dispatcher.join();
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        host.close();
    }

    private final class Listener implements CpgListener {
        @Override
        public void deliver(
                final int from, final int pid, final MemorySegment bytes, final long offset, final int length) {
            final long number = bytes.get(ValueLayout.JAVA_LONG_UNALIGNED, offset);
            synchronized (numbers) {
                final Long last = numbers.put(from, number);
                if (last != null && number != last + 1) {
                    gap = "node " + nodeId + " has message " + number + " of node " + from + " after " + last;
                }
            }
        }

        @Override
        public void configurationChange(
                final List<CpgMember> members, final List<CpgMember> left, final List<CpgMember> joined) {
            synchronized (numbers) {
                left.forEach(member -> numbers.remove(member.nodeId()));
                joined.forEach(member -> numbers.remove(member.nodeId()));
            }
            departures += (int) left.stream()
                    .filter(member -> member.reason() == CpgReason.NODE_DOWN)
                    .count();
            view = members.stream().map(CpgMember::nodeId).collect(Collectors.toCollection(TreeSet::new));
        }
    }
}
