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
import org.gatun.engine.config.FileErrors;
import org.gatun.engine.config.LogMarkers;
import org.gatun.engine.totem.RingIdStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The ring sequence number in the state directory: file {@code ringid_NODEID}, 8 bytes, unsigned, in host byte order,
 * as corosync keeps it ({@code exec/main.c}). While the engine runs, it holds a number that the ring has not reached
 * yet. A thread of its own writes a higher one when half of the way is gone, or when the ring meets one that is
 * further, so the ring never waits for the disk.
 *
 * <p>What is guaranteed: however the process ends, its next life begins above every number that {@link #reserve} has
 * called reserved. Where the host fails, too, it begins above those that had reached the disk: all, unless the host
 * fails while a write is under way at the start of a life, after a jump to far higher numbers, or for longer than the
 * ring needs for half of the way.
 *
 * <p>The 8 bytes are overwritten in place: a full disk allows that, and a crash leaves the old number or the new one.
 */
final class FileRingIdStore implements RingIdStore {
    private static final Logger LOG = LoggerFactory.getLogger("TOTEM");
    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rw-------");
    /** How far the file is ahead of the ring: 64 changes of the membership. */
    private static final int AHEAD = 256;
    private static final int RETRY_S = 10;
    private static final long RETRY_NS = RETRY_S * 1_000_000_000L;

    private static final Duration END = Duration.ofSeconds(2);

    private final Path file;
    private final long found;
    private final Thread thread;
    /** The ring's thread only, as {@link #close}. */
    private long highest;
    /** By the ring's thread. */
    private volatile long wanted;
    /** By the thread that writes, but for the first. */
    private volatile long written;
    private volatile boolean isClosed;
    private boolean failing;

    /** Reads the file, and reserves the first numbers of this life. */
    FileRingIdStore(final Path stateDirectory, final int nodeId) {
        file = stateDirectory.resolve("ringid_" + Integer.toUnsignedString(nodeId));
        found = read();
        highest = found;
        wanted = found + AHEAD;
        written = found;
        // The first ring may come at once, so this write is not left to the thread; forcing it to the disk is.
        write(wanted, false);
        thread = Thread.ofPlatform().name("ring-id").daemon().start(this::keep);
    }

    @Override
    public long load() {
        return found;
    }

    @Override
    public boolean reserve(final long sequence) {
        highest = Math.max(highest, sequence);
        if (wanted - sequence < AHEAD / 2) {
            wanted = sequence + AHEAD;
            LockSupport.unpark(thread);
        }
        return sequence <= written;
    }

    /**
     * Ends the thread, once the ring's last number is written or cannot be: waits for that, but not for ever. The
     * others' disks have taken the next ones, too, so nobody draws lots when the node is back.
     */
    void close() {
        wanted = highest;
        isClosed = true;
        LockSupport.unpark(thread);
        try {
            thread.join(END);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private long read() {
        try {
            final byte[] bytes = Files.readAllBytes(file);
            final long sequence = bytes.length < Long.BYTES
                ? 0 : ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder()).getLong();
            if (sequence >= 0) {
                return sequence;
            }
            LOG.warn("{} contains an invalid ring sequence number, resetting it to 0: {}", file, Long.toHexString(sequence));
        } catch (final NoSuchFileException e) {
            LOG.debug("{} does not exist yet", file);
        } catch (final IOException e) {
            LOG.error("Can't read {}, resetting the ring sequence number to 0: {}", file, FileErrors.reason(e));
        }
        return 0;
    }

    private void keep() {
        long kept = found;
        while (true) {
            final boolean isLast = isClosed;
            final long next = wanted;
            if (next != kept && write(next, true)) {
                kept = next;
            } else if (isLast) {
                return;
            } else if (next == kept) {
                LockSupport.park(this);
            } else {
                LockSupport.parkNanos(this, RETRY_NS);
            }
        }
    }

    /** Whether it succeeded; the log has the first failure and the end of all. */
    private boolean write(final long sequence, final boolean force) {
        final ByteBuffer bytes =
            ByteBuffer.allocate(Long.BYTES).order(ByteOrder.nativeOrder()).putLong(sequence).flip();
        try (FileChannel channel = FileChannel.open(file, Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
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
                LOG.error("Can't write {}: {}. Continuing without saving the ring sequence number. Free up space in the state directory or repair its disk; retrying every {} s", file, FileErrors.reason(e), RETRY_S);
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
