package org.gatun.engine.runtime;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.gatun.engine.config.parser.FileErrorFormatter;
import org.gatun.engine.log.LogMarkers;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.totem.RingIdStore;
import org.slf4j.Logger;

/**
 * Persists the ring sequence number in the state directory, in corosync's format ({@code exec/main.c}): the file
 * {@code ringid_NODEID} holds an unsigned 64-bit number in host byte order.
 *
 * <p>While the engine runs, the file holds a reservation ahead of the ring. A background thread extends it when half is
 * used up or the ring sees a higher number, so the ring never waits for the disk.
 *
 * <p>However the process exits, the next incarnation starts above every number that {@link #reserve} reported as
 * reserved. After a host crash, it starts above those that reached the disk. That is all of them, unless the crash
 * occurs during a write at startup, a write after a large jump, or a write that outlasts half the reservation.
 *
 * <p>The number is overwritten in place, which works on a full disk and leaves either the old or the new one after
 * a crash.
 */
public final class FileRingIdStore implements RingIdStore {
    private static final Logger LOG = Loggers.get("TOTEM");
    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rw-------");
    /** How many ring sequence numbers are reserved on disk in advance: enough for 64 membership changes. */
    private static final int RESERVE_AHEAD = 256;

    private static final int RETRY_S = 10;
    private static final long RETRY_NS = RETRY_S * 1_000_000_000L;

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private final Path file;
    private final long initial;
    private final Thread thread;
    /** The highest sequence number seen. Confined to the ring thread, like {@link #close}. */
    private long highest;
    /** The ring sequence number to persist. Written by the ring thread. */
    private volatile long target;
    /** The ring sequence number that is in the file. Written by the writer thread, except for the initial write. */
    private volatile long written;

    private volatile boolean isClosed;
    private boolean failing;

    /** Reads the file and reserves the first numbers of this incarnation. */
    public FileRingIdStore(final Path stateDirectory, final int nodeId) {
        file = stateDirectory.resolve("ringid_" + Integer.toUnsignedString(nodeId));
        initial = read();
        highest = initial;
        target = initial + RESERVE_AHEAD;
        written = initial;
        // The first ring may form immediately, so write synchronously and leave only the fsync to the writer thread.
        write(target, /* force= */ false);
        thread = Thread.ofPlatform().name("ring-id").daemon().start(this::runWriter);
    }

    @Override
    public long load() {
        return initial;
    }

    @Override
    public boolean reserve(final long sequence) {
        highest = Math.max(highest, sequence);
        if (target - sequence < RESERVE_AHEAD / 2) {
            target = sequence + RESERVE_AHEAD;
            LockSupport.unpark(thread);
        }
        return sequence <= written;
    }

    /**
     * Writes the ring's last number and stops the writer thread, waiting a bounded time. The other nodes have already
     * reserved the following numbers, so none needs a random skip when this node rejoins.
     */
    public void close() {
        target = highest;
        isClosed = true;
        LockSupport.unpark(thread);
        try {
            thread.join(CLOSE_TIMEOUT);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns the sequence number, or 0 if it is missing. */
    private long read() {
        try {
            final byte[] bytes = Files.readAllBytes(file);
            final long sequence = bytes.length < Long.BYTES
                    ? 0
                    : ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder()).getLong();
            if (sequence >= 0 && sequence <= SEQUENCE_MAX) {
                return sequence;
            }
            LOG.warn(
                    "{} contains an invalid ring sequence number, resetting it to 0: {}",
                    file,
                    Long.toHexString(sequence));
        } catch (final NoSuchFileException e) {
            LOG.debug("{} does not exist yet", file);
        } catch (final IOException e) {
            LOG.error("Can't read {}, resetting the ring sequence number to 0: {}", file, FileErrorFormatter.reason(e));
        }
        return 0;
    }

    private void runWriter() {
        long persisted = initial;
        while (true) {
            final boolean isLast = isClosed;
            final long next = target;
            if (next != persisted && write(next, /* force= */ true)) {
                persisted = next;
            } else if (isLast) {
                return;
            } else if (next == persisted) {
                LockSupport.park(this);
            } else {
                LockSupport.parkNanos(this, RETRY_NS);
            }
        }
    }

    /**
     * Writes the number, logging only the first of a series of failures and the recovery.
     *
     * @return whether the write succeeded
     */
    private boolean write(final long sequence, final boolean force) {
        final ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES)
                .order(ByteOrder.nativeOrder())
                .putLong(sequence)
                .flip();
        try (FileChannel channel = FileChannel.open(
                file,
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
                PosixFilePermissions.asFileAttribute(OWNER_ONLY))) {
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            written = sequence;
            if (force) {
                channel.force(true);
            }
        } catch (final IOException e) {
            if (!failing) {
                failing = true;
                LOG.error(
                        "Can't write {}: {}. Continuing without saving the ring sequence number. Free up space in the state directory or repair its disk; retrying every {} s",
                        file,
                        FileErrorFormatter.reason(e),
                        RETRY_S);
            }
            return false;
        }
        if (failing) {
            failing = false;
            LOG.info(LogMarkers.NOTICE, "Ring sequence file {} is writable again", file);
        }
        return true;
    }
}
