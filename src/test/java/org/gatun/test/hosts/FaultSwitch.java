package org.gatun.test.hosts;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.List;
import java.util.PriorityQueue;
import org.gatun.natives.linux.Epoll;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.EventFds;
import org.gatun.natives.linux.FileSyscalls;

/**
 * A user-space Ethernet switch between TAP devices that applies the faults of each directed link. Multicast, broadcast
 * and unknown destinations are flooded to all other ports.
 *
 * <p>The switch thread owns the devices from {@link #start} to {@link #close}. Any thread may access faults and
 * counters, and capture or inject frames.
 */
final class FaultSwitch implements Runnable {
    private static final ValueLayout.OfShort NETWORK_SHORT =
            ValueLayout.JAVA_SHORT_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);
    private static final int ETHER_TYPE_OFFSET = 12;
    private static final int IPV4_FRAGMENT = 14 + 6;
    private static final int IPV4_FRAGMENT_OFFSET = 0x1fff;
    private static final int IPV6_NEXT_HEADER = 14 + 6;
    private static final byte FRAGMENT_HEADER = 44;
    private static final int IPV6_FRAGMENT = 14 + 40 + 2;
    private static final int IPV6_FRAGMENT_OFFSET = 0xfff8;
    private static final int FRAME_MAX = 65_536 + 14;
    private static final int FRAMES_PER_CYCLE = 32;
    private static final long NS_PER_MS = 1_000_000;
    private static final int STOP = -1;

    private final List<TapDevice> devices;
    private final FaultLink[][] links;
    private final int stopEvent;
    private final Thread thread = new Thread(this, "fault-switch");
    private final PriorityQueue<Delayed> delayed = new PriorityQueue<>();
    private long order;
    private volatile Throwable failure;
    private volatile DatagramCapture capture;

    /** A delayed frame. Frames that are due at the same time keep their order. */
    private record Delayed(long dueNs, long order, int to, FaultLink link, byte[] frame)
            implements Comparable<Delayed> {
        @Override
        public int compareTo(final Delayed other) {
            final int byTime = Long.signum(dueNs - other.dueNs);
            return byTime != 0 ? byTime : Long.compare(order, other.order);
        }
    }

    /**
     * Creates a switch with one port per device.
     *
     * @param devices the ports; the MAC address of device {@code i} ends in the byte {@code i + 1}
     */
    FaultSwitch(final List<TapDevice> devices, final long seed) {
        this.devices = List.copyOf(devices);
        final int count = devices.size();
        links = new FaultLink[count][count];
        for (int from = 0; from < count; from++) {
            for (int to = 0; to < count; to++) {
                links[from][to] = new FaultLink(seed * 1_000_003 + from * 251L + to);
            }
        }
        stopEvent = Errno.check("eventfd", EventFds.eventfd(0, EventFds.EFD_CLOEXEC | EventFds.EFD_NONBLOCK));
        thread.setDaemon(true);
    }

    void start() {
        thread.start();
    }

    FaultLink link(final int from, final int to) {
        return links[from][to];
    }

    /** Sets the receiver of all further unicast frames, or {@code null} for none. */
    void setCapture(final DatagramCapture next) {
        capture = next;
    }

    /** Delivers a frame to a port, bypassing faults and counters. Returns false if the interface is down. */
    boolean inject(final int to, final byte[] frame) {
        try (Arena arena = Arena.ofConfined()) {
            return devices.get(to).write(arena.allocateFrom(ValueLayout.JAVA_BYTE, frame), frame.length);
        }
    }

    /** Returns the exception that terminated the switch thread, or null. */
    Throwable failure() {
        return failure;
    }

    /** Stops the switch thread and closes the devices. */
    void close() {
        EventFds.eventfdWrite(stopEvent, 1);
        try {
            thread.join();
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        devices.forEach(TapDevice::close);
        FileSyscalls.close(stopEvent);
    }

    @Override
    public void run() {
        final int epoll = Errno.check("epoll_create1", Epoll.epollCreate1(Epoll.EPOLL_CLOEXEC));
        try (Arena arena = Arena.ofConfined()) {
            for (int i = 0; i < devices.size(); i++) {
                Errno.check(
                        "epoll_ctl",
                        Epoll.epollCtl(
                                epoll, Epoll.EPOLL_CTL_ADD, devices.get(i).descriptor(), Epoll.EPOLLIN, i));
            }
            Errno.check("epoll_ctl", Epoll.epollCtl(epoll, Epoll.EPOLL_CTL_ADD, stopEvent, Epoll.EPOLLIN, STOP));
            loop(epoll, Epoll.allocateEvents(arena, devices.size() + 1), arena.allocate(FRAME_MAX, 8));
        } catch (final RuntimeException | Error e) {
            failure = e;
        } finally {
            FileSyscalls.close(epoll);
        }
    }

    private void loop(final int epoll, final MemorySegment events, final MemorySegment buffer) {
        while (true) {
            final int ready = Epoll.epollWait(epoll, events, timeoutMs());
            if (ready < 0 && ready != -Errno.EINTR) {
                Errno.check("epoll_wait", ready);
            }
            for (int i = 0; i < ready; i++) {
                final int port = (int) Epoll.data(events, i);
                if (port == STOP) {
                    return;
                }
                receive(port, buffer);
            }
            forwardDueFrames(buffer);
        }
    }

    /**
     * Returns the time until the next delayed frame is due, or -1 if there is none. Rounds down, so the last fraction
     * of a millisecond is busy-polled.
     */
    private int timeoutMs() {
        final Delayed next = delayed.peek();
        return next == null ? -1 : (int) Math.max(0, (next.dueNs() - System.nanoTime()) / NS_PER_MS);
    }

    private void receive(final int port, final MemorySegment buffer) {
        for (int i = 0; i < FRAMES_PER_CYCLE; i++) {
            final int length = devices.get(port).read(buffer);
            if (length <= 0) {
                return;
            }
            forward(port, buffer, length);
        }
    }

    private void forward(final int from, final MemorySegment buffer, final int length) {
        final int known = destination(buffer);
        if (known >= 0) {
            final DatagramCapture current = capture;
            if (current != null) {
                current.add(
                        from + 1,
                        known + 1,
                        etherType(buffer),
                        buffer.asSlice(0, length).toArray(ValueLayout.JAVA_BYTE));
            }
            if (known != from) {
                forwardTo(from, known, buffer, length);
            }
            return;
        }
        for (int to = 0; to < devices.size(); to++) {
            if (to != from) {
                forwardTo(from, to, buffer, length);
            }
        }
    }

    /** Returns the destination port of a frame, or -1 to flood it. */
    private int destination(final MemorySegment frame) {
        final boolean group = (frame.get(ValueLayout.JAVA_BYTE, 0) & 1) != 0;
        final int port = (frame.get(ValueLayout.JAVA_BYTE, 5) & 0xff) - 1;
        return group || port < 0 || port >= devices.size() ? -1 : port;
    }

    private void forwardTo(final int from, final int to, final MemorySegment buffer, final int length) {
        final FaultLink link = links[from][to];
        link.decide(length, etherType(buffer), isLaterFragment(buffer));
        if (link.copies() == 0) {
            return;
        }
        flipBit(buffer, link.corruptBit());
        for (int copy = 0; copy < link.copies(); copy++) {
            final long delayNs = link.nextDelayNs();
            if (delayNs == 0) {
                write(to, link, buffer, length);
            } else {
                final byte[] frame = buffer.asSlice(0, length).toArray(ValueLayout.JAVA_BYTE);
                delayed.add(new Delayed(System.nanoTime() + delayNs, order++, to, link, frame));
            }
        }
        flipBit(buffer, link.corruptBit());
    }

    private static int etherType(final MemorySegment frame) {
        return Short.toUnsignedInt(frame.get(NETWORK_SHORT, ETHER_TYPE_OFFSET));
    }

    private static boolean isLaterFragment(final MemorySegment frame) {
        return switch (etherType(frame)) {
            case LinkFaults.IPV4 -> (frame.get(NETWORK_SHORT, IPV4_FRAGMENT) & IPV4_FRAGMENT_OFFSET) != 0;
            case LinkFaults.IPV6 ->
                frame.get(ValueLayout.JAVA_BYTE, IPV6_NEXT_HEADER) == FRAGMENT_HEADER
                        && (frame.get(NETWORK_SHORT, IPV6_FRAGMENT) & IPV6_FRAGMENT_OFFSET) != 0;
            default -> false;
        };
    }

    private static void flipBit(final MemorySegment frame, final int bit) {
        if (bit >= 0) {
            final byte old = frame.get(ValueLayout.JAVA_BYTE, bit / 8);
            frame.set(ValueLayout.JAVA_BYTE, bit / 8, (byte) (old ^ (1 << (bit % 8))));
        }
    }

    private void forwardDueFrames(final MemorySegment buffer) {
        for (Delayed next = delayed.peek();
                next != null && next.dueNs() - System.nanoTime() <= 0;
                next = delayed.peek()) {
            delayed.remove();
            MemorySegment.copy(next.frame(), 0, buffer, ValueLayout.JAVA_BYTE, 0, next.frame().length);
            write(next.to(), next.link(), buffer, next.frame().length);
        }
    }

    private void write(final int to, final FaultLink link, final MemorySegment buffer, final int length) {
        if (devices.get(to).write(buffer, length)) {
            link.counters().addPassed();
        } else {
            link.counters().addRefused();
        }
    }
}
