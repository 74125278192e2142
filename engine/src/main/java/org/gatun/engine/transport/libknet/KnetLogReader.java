package org.gatun.engine.transport.libknet;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.transport.TransportFailedException;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.knet.KnetHandle;
import org.gatun.natives.knet.KnetLog;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.FileSyscalls;
import org.slf4j.Logger;

/**
 * Forwards the messages in libknet's log pipe to the logger, on a dedicated thread. The ring thread cannot do this:
 * when the pipe is full, libknet's threads wait while holding locks that the ring thread may need.
 */
final class KnetLogReader implements AutoCloseable {
    private static final Logger KNET_LOG = Loggers.get("KNET");
    private static final int MESSAGES = 64;

    private final int readFd;
    private final int writeFd;
    private final ExecutorService thread = Executors.newThreadPerTaskExecutor(
            Thread.ofPlatform().name("knet-log").daemon().factory());

    /**
     * Opens the pipe and starts the reader thread.
     *
     * @throws TransportFailedException if the pipe cannot be created
     */
    KnetLogReader() {
        try (Arena scratch = Arena.ofConfined()) {
            final MemorySegment fds = scratch.allocate(ValueLayout.JAVA_INT, 2);
            final int rc = FileSyscalls.pipe2(fds, LinuxAbi.O_NONBLOCK | LinuxAbi.O_CLOEXEC);
            if (rc < 0) {
                throw new TransportFailedException(Errno.describe("pipe2", rc));
            }
            readFd = fds.get(ValueLayout.JAVA_INT, 0);
            writeFd = fds.get(ValueLayout.JAVA_INT, Integer.BYTES);
        }
        thread.execute(this::run);
    }

    /** Returns the write end of the pipe, for libknet. */
    int descriptor() {
        return writeFd;
    }

    /** Waits until all pending messages are logged, then closes the pipe. libknet must have stopped writing. */
    @Override
    public void close() {
        FileSyscalls.close(writeFd);
        thread.close();
        FileSyscalls.close(readFd);
    }

    private void run() {
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment messages = arena.allocate((long) KnetLog.SIZE * MESSAGES);
            final MemorySegment poll = arena.allocate(LinuxAbi.SIZEOF_POLLFD, Integer.BYTES);
            FileSyscalls.setPollFd(poll, 0, readFd, LinuxAbi.POLLIN);
            long read = -LinuxAbi.EAGAIN;
            while (read > 0 || read == -LinuxAbi.EAGAIN || read == -LinuxAbi.EINTR) {
                if (read == -LinuxAbi.EAGAIN) {
                    FileSyscalls.poll(poll, -1);
                }
                read = FileSyscalls.read(readFd, messages, 0, messages.byteSize());
                for (long at = 0; at + KnetLog.SIZE <= read; at += KnetLog.SIZE) {
                    log(messages, at);
                }
            }
        }
    }

    private static void log(final MemorySegment messages, final long at) {
        final int level = KnetLog.level(messages, at);
        if (level >= KnetLog.DEBUG && !KNET_LOG.isDebugEnabled()) {
            return;
        }
        final String part = KnetHandle.subsystemName(KnetLog.subsystem(messages, at));
        final String text = KnetLog.text(messages, at);
        if (level == KnetLog.ERR) {
            KNET_LOG.error("{}: {}", part, text);
        } else if (level == KnetLog.WARN) {
            KNET_LOG.warn("{}: {}", part, text);
        } else if (level == KnetLog.INFO) {
            KNET_LOG.info("{}: {}", part, text);
        } else if (level == KnetLog.DEBUG) {
            KNET_LOG.debug("{}: {}", part, text);
        } else {
            KNET_LOG.trace("{}: {}", part, text);
        }
    }
}
