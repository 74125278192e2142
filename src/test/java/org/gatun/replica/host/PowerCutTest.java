package org.gatun.replica.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.gatun.replica.port.Disk;
import org.gatun.test.hosts.CommandRunner;
import org.gatun.test.hosts.TestPrerequisite;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Commits to a replica's database on ext4, on a loop device, until that is cut off or full. Every completed commit must be there afterwards. */
@Tag("full")
@Tag("busy")
@Isolated("the mount namespace of another test would keep the file system alive, and shut down, after umount")
@Timeout(1800)
class PowerCutTest {
    /** FS_IOC_SHUTDOWN, without a flush of the journal. */
    private static final String CUT = "open(D, '<', shift) && ioctl(D, 0x8004587d, $flags = pack('I', 2)) or die $!";

    private static final int CUTS = Integer.getInteger("gatun.cuts", 300);

    @TempDir
    private Path work;

    private Path mount;
    private Path database;
    private final AtomicInteger completed = new AtomicInteger();

    @BeforeEach
    void createFileSystem() throws IOException {
        TestPrerequisite.require(TestPrerequisite.ROOT);
        // Otherwise the library would be unpacked on that file system, and keep it busy.
        RocksDbDisk.open(Files.createDirectory(work.resolve("library")), () -> {})
                .close();
        mount = Files.createDirectory(work.resolve("mount"));
        shell(
                "truncate -s 96M $0.image && PATH=$PATH:/sbin mkfs.ext4 -q -b 4096 -m 0 $0.image && mount -o loop $0.image $0");
        database = Files.createDirectory(mount.resolve("database"));
    }

    @AfterEach
    void unmount() {
        CommandRunner.run("umount", "-l", work.resolve("mount").toString());
    }

    private void shell(final String script) {
        CommandRunner.run("sh", "-c", script, mount.toString()).orThrow();
    }

    /** Opens the database, which must have the last completed commit, and at most one more. */
    private Disk openAndCheck() throws IOException {
        final Disk disk = RocksDbDisk.open(database, () -> {});
        final AtomicInteger stored = new AtomicInteger();
        disk.scan(
                new byte[] {1},
                new byte[] {2},
                value -> stored.addAndGet(ByteBuffer.wrap(value).getInt()) > 0);
        assertTrue(
                stored.get() == completed.get() || stored.get() == completed.get() + 1,
                () -> stored + " after " + completed);
        completed.set(stored.get());
        return disk;
    }

    private void commitUntilFailure(final Disk opened) {
        final byte[] value = new byte[9000];
        Arrays.fill(value, (byte) 1);
        try (Disk disk = opened) {
            while (true) {
                disk.put(
                        new byte[] {1},
                        ByteBuffer.wrap(value).putInt(completed.get() + 1).array());
                disk.commit();
                completed.incrementAndGet();
            }
        } catch (final IOException e) {
            // The cut, or the full disk.
        }
    }

    /** Another file's syncs commit the log's new size before its data. */
    private void syncUntilFailure() {
        try {
            while (true) {
                Files.write(
                        mount.resolve("neighbour"),
                        new byte[100],
                        StandardOpenOption.CREATE,
                        StandardOpenOption.APPEND,
                        StandardOpenOption.SYNC);
            }
        } catch (final IOException e) {
            // The cut.
        }
    }

    @Test
    void shouldOpenAfterEachCut() throws IOException {
        for (int cut = 0; cut < CUTS; cut++) {
            final Disk disk = openAndCheck();
            final CompletableFuture<Void> writers = CompletableFuture.allOf(
                    CompletableFuture.runAsync(() -> commitUntilFailure(disk), Thread.ofPlatform()::start),
                    CompletableFuture.runAsync(this::syncUntilFailure, Thread.ofPlatform()::start));
            CommandRunner.run("perl", "-e", CUT, mount.toString()).orThrow();
            writers.join();
            shell("umount $0 && mount -o loop $0.image $0");
        }
        openAndCheck().close();
        assertTrue(completed.get() > CUTS, completed::toString);
    }

    @Test
    void shouldOpenAfterAFullDisk() throws IOException {
        final Disk disk = openAndCheck();
        shell("fallocate -l $(($(df -B1 --output=avail $0 | tail -1) - 1000000)) $0/ballast");
        commitUntilFailure(disk);
        assertTrue(completed.get() > 0);
        Files.delete(mount.resolve("ballast"));
        final int before = completed.get();
        openAndCheck().close();
        assertEquals(before, completed.get(), 1);
    }
}
