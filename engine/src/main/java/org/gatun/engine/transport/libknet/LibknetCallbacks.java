package org.gatun.engine.transport.libknet;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.totem.TotemTransport;
import org.gatun.engine.transport.knet.frame.KnetFrame;
import org.gatun.engine.transport.nozzle.EthernetFrame;
import org.gatun.engine.transport.nozzle.NozzleCarrier;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.knet.KnetListener;
import org.gatun.natives.linux.Errno;
import org.slf4j.Logger;

/**
 * The libknet callbacks: determines each message's destination from its bytes, and queues libknet's notifications for
 * the ring thread. Runs on libknet's threads and never blocks.
 */
final class LibknetCallbacks implements KnetListener {
    private static final Logger LOG = Loggers.get("TOTEM");

    /** Stops using a data descriptor that has failed. Called on the ring thread. */
    interface FailureHandler {
        void onFailure(int fd, int channel);
    }

    private final Queue<Runnable> notifications = new ConcurrentLinkedQueue<>();
    private final FailureHandler failureHandler;
    private volatile Runnable wake = () -> {};

    LibknetCallbacks(final FailureHandler failureHandler) {
        this.failureHandler = failureHandler;
    }

    /** Sets the callback that wakes the thread that calls {@link #doWork}. */
    void wake(final Runnable callback) {
        wake = callback;
    }

    /** Handles the queued notifications and returns their number. Called on the ring thread. */
    int doWork() {
        int work = 0;
        for (Runnable next = notifications.poll(); next != null; next = notifications.poll()) {
            next.run();
            work++;
        }
        return work;
    }

    private void enqueue(final Runnable notification) {
        notifications.add(notification);
        wake.run();
    }

    @Override
    public int destination(final MemorySegment memory, final long address, final long length, final int channel) {
        if (channel != KnetFrame.RING) {
            return EthernetFrame.destination(memory, address, length);
        }
        if (length < TotemTransport.HEADER_LENGTH) {
            return NO_NODE;
        }
        final int target = memory.get(ValueLayout.JAVA_INT_UNALIGNED, address + TotemTransport.TARGET_NODE_ID);
        return target == 0 ? ALL_NODES : target & 0xffff;
    }

    @Override
    public void onSocket(final int fd, final int channel, final boolean sending, final int result, final int errno) {
        final boolean full = result < 0 && errno == LinuxAbi.EAGAIN;
        // Frames for a device that is down are dropped. This is not an error, because the device may come up later.
        final boolean down = channel == NozzleCarrier.CHANNEL && !sending && result < 0 && errno == LinuxAbi.EIO;
        if (!full && !down) {
            enqueue(() -> {
                LOG.error(
                        "Knet data socket failed: channel: {} {}: {}",
                        channel,
                        sending ? "reading" : "writing",
                        result == 0 ? "end of file" : Errno.strerror(errno));
                failureHandler.onFailure(fd, channel);
            });
        }
    }

    @Override
    public void onHost(final int hostId, final boolean reachable) {
        enqueue(() -> LOG.debug("Node {} is {}", hostId, reachable ? "reachable" : "unreachable"));
    }

    @Override
    public void onMtu(final int dataMtu) {
        enqueue(() -> LOG.debug("The data MTU is now {} bytes", dataMtu));
    }
}
