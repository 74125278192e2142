package org.gatun.engine.transport.knet.host;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.locks.ReentrantLock;
import org.gatun.engine.transport.knet.KnetProtocol;
import org.gatun.engine.transport.knet.frame.KnetFrame;
import org.gatun.engine.transport.nozzle.EthernetFrame;
import org.gatun.engine.transport.nozzle.NozzleCarrier;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Epoll;
import org.gatun.natives.linux.FileSyscalls;

/**
 * Forwards Ethernet frames between the nozzle (TAP) device and the other nodes.
 *
 * <p>Confined to the ring thread, except for the {@link NozzleCarrier} methods. The ring thread never blocks on the
 * lock: if it is held, the frame is dropped, as on a real network.
 */
final class NozzleForwarder implements NozzleCarrier, KnetProtocol.ChannelListener {
    /** Marks the device's epoll events. It shares the low bits of the event data with the port indexes. */
    static final int EVENT = 1 << 30;

    private final ReentrantLock lock = new ReentrantLock();
    private final MemorySegment frame;
    private final KnetProtocol protocol;
    private final int nodeId;
    private int epollFd = -1;
    private long epollData;
    /** The device's file descriptor, or -1. Guarded by {@link #lock}. */
    private int fd = -1;

    NozzleForwarder(final Arena arena, final int nodeId, final KnetProtocol protocol) {
        this.frame = arena.allocate(KnetFrame.MESSAGE_MAX, 64);
        this.nodeId = nodeId;
        this.protocol = protocol;
    }

    void register(final int descriptor, final long data) {
        epollFd = descriptor;
        epollData = data | EVENT;
    }

    @Override
    public int attach(final int device) {
        lock.lock();
        try {
            fd = device;
            return Epoll.epollCtl(epollFd, LinuxAbi.EPOLL_CTL_ADD, device, LinuxAbi.EPOLLIN, epollData);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public int detach(final int device) {
        lock.lock();
        try {
            fd = -1;
            return Epoll.epollCtl(epollFd, LinuxAbi.EPOLL_CTL_DEL, device, 0, 0);
        } finally {
            lock.unlock();
        }
    }

    /** Reads one pending frame from the device and sends it. */
    void onReadable() {
        if (!lock.tryLock()) {
            return;
        }
        final long length;
        try {
            length = fd < 0 ? 0 : FileSyscalls.read(fd, frame, 0, frame.byteSize());
            if (length < 0 && length != -LinuxAbi.EAGAIN && length != -LinuxAbi.EINTR) {
                // The device was removed or set down: stop polling it.
                Epoll.epollCtl(epollFd, LinuxAbi.EPOLL_CTL_DEL, fd, 0, 0);
            }
        } finally {
            lock.unlock();
        }
        if (length > 0) {
            send((int) length);
        }
    }

    private void send(final int length) {
        final int destination = EthernetFrame.destination(frame, 0, length);
        if (destination == EthernetFrame.ALL_NODES) {
            protocol.sendOnChannel(CHANNEL, 0, frame, length);
        } else if (destination > 0) {
            protocol.sendOnChannel(CHANNEL, destination, frame, length);
        }
    }

    @Override
    public void onMessage(final int channel, final MemorySegment bytes, final long offset, final int length) {
        if (channel != CHANNEL) {
            return;
        }
        final int destination = EthernetFrame.destination(bytes, offset, length);
        final boolean isOurs = destination == EthernetFrame.ALL_NODES || destination == (nodeId & 0xffff);
        if (isOurs && lock.tryLock()) {
            try {
                if (fd >= 0) {
                    // The frame is dropped if the device is down.
                    FileSyscalls.write(fd, bytes, offset, length);
                }
            } finally {
                lock.unlock();
            }
        }
    }
}
