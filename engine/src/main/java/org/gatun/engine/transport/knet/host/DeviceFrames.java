package org.gatun.engine.transport.knet.host;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.locks.ReentrantLock;
import org.gatun.engine.transport.knet.KnetProtocol;
import org.gatun.engine.transport.nozzle.EthernetFrame;
import org.gatun.engine.transport.nozzle.NozzleCarrier;
import org.gatun.natives.linux.Epoll;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.Files;

/**
 * Carries the frames of the network device: those of this host to the nodes that they are for, those of others to the
 * device. On the ring's thread, but for the methods of {@link NozzleCarrier}. That thread never waits for the lock: a
 * frame that finds it taken is lost, as on a wire.
 */
final class DeviceFrames implements NozzleCarrier, KnetProtocol.ChannelListener {
    /** Among the numbers of links in the data of an epoll event. */
    static final int EVENT = KnetProtocol.LINKS;

    private final ReentrantLock lock = new ReentrantLock();
    private final MemorySegment frame;
    private final KnetProtocol protocol;
    private final int nodeId;
    private int epollFd = -1;
    private long epollData;
    /** Under the lock. */
    private int fd = -1;

    DeviceFrames(final Arena arena, final int nodeId, final KnetProtocol protocol) {
        this.frame = arena.allocate(KnetProtocol.MESSAGE_MAX, 64);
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
            return Epoll.epollCtl(epollFd, Epoll.EPOLL_CTL_ADD, device, Epoll.EPOLLIN, epollData);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public int detach(final int device) {
        lock.lock();
        try {
            fd = -1;
            return Epoll.epollCtl(epollFd, Epoll.EPOLL_CTL_DEL, device, 0, 0);
        } finally {
            lock.unlock();
        }
    }

    /** A frame waits in the device. */
    void take() {
        if (!lock.tryLock()) {
            return;
        }
        final long length;
        try {
            length = fd < 0 ? 0 : Files.read(fd, frame, 0, frame.byteSize());
            if (length < 0 && length != -Errno.EAGAIN && length != -Errno.EINTR) {
                // It is gone, or was set down: nothing more is to wake the ring for it.
                Epoll.epollCtl(epollFd, Epoll.EPOLL_CTL_DEL, fd, 0, 0);
            }
        } finally {
            lock.unlock();
        }
        if (length > 0) {
            send((int)length);
        }
    }

    private void send(final int length) {
        final int destination = EthernetFrame.destination(frame, 0, length);
        if (destination == EthernetFrame.EVERYBODY) {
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
        final boolean isOurs = destination == EthernetFrame.EVERYBODY || destination == (nodeId & 0xffff);
        if (isOurs && lock.tryLock()) {
            try {
                if (fd >= 0) {
                    // What comes for a device that is not up is lost.
                    Files.write(fd, bytes, offset, length);
                }
            } finally {
                lock.unlock();
            }
        }
    }
}
