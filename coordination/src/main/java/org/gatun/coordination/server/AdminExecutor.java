package org.gatun.coordination.server;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.gatun.GatunException;
import org.gatun.Replica;
import org.gatun.ReplicaStatus.Phase;
import org.gatun.coordination.wire.BackupFormat;
import org.gatun.coordination.wire.Call;
import org.gatun.coordination.wire.KeyValue;
import org.gatun.coordination.wire.Reply;
import org.gatun.coordination.wire.Request;
import org.gatun.ipc.api.CsError;
import org.jspecify.annotations.Nullable;

/** Executes an operator's calls that need the replica, one at a time and on a thread of their own. Thread-safe. */
@SuppressWarnings("FutureReturnValueIgnored") // The dependent actions do not throw.
final class AdminExecutor {
    /** A backup also has the changes that were made while it was written. */
    private static final int UPLOAD_PER_QUOTA = 4;

    private final Replica replica;
    private final Path directory;
    private final long quotaBytes;
    private final ThreadPoolExecutor thread = new ThreadPoolExecutor(
            0,
            1,
            1,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().name("gatun-store-admin").daemon().factory(),
            new ThreadPoolExecutor.DiscardPolicy());

    /** The backup that a client is sending, in a file without a name. */
    private volatile @Nullable FileChannel upload;

    private volatile long uploader;

    AdminExecutor(final Replica replica, final Path directory, final long quotaBytes) {
        this.replica = replica;
        this.directory = directory;
        this.quotaBytes = quotaBytes;
    }

    /** Executes a call without blocking. Cancelling its future interrupts it. */
    void execute(final Call call, final CompletableFuture<Reply> reply) {
        final Future<?> task = thread.submit(() -> {
            try {
                run(call);
                reply.complete(Reply.of(0, List.of()));
            } catch (final IOException | RuntimeException e) {
                discardUploadOf(call.client());
                reply.complete(Reply.failure(Reply.unwrap(e)));
            }
        });
        reply.whenComplete((result, failure) -> task.cancel(failure != null));
    }

    private void run(final Call call) throws IOException {
        switch (call.request().op()) {
            case CREATE -> replica.initialize();
            case RECOVER -> replica.recoverFromSurvivor();
            case CHANGE_VOTERS -> replica.changeVoters(call.request().nodes(), Duration.ofNanos(Long.MAX_VALUE));
            case UPLOAD ->
                Channels.newOutputStream(uploadOf(call)).write(call.request().value());
            case RESTORE -> {
                final FileChannel file = uploadOf(call);
                checkQuota(new DataInputStream(new BufferedInputStream(Channels.newInputStream(file.position(0)))));
                replica.recoverFromSnapshot(Channels.newInputStream(file.position(0)));
                discardUpload();
            }
            default ->
                throw new IllegalArgumentException(
                        "not an operation of a server: " + call.request().op());
        }
    }

    private FileChannel uploadOf(final Call call) throws IOException {
        final long offset = call.request().argument();
        if (replica.status().phase() != Phase.STATE_LOST) {
            throw refusal(
                    "a backup replaces only a store that is lost or not created. Stop all servers, and start them with empty directories");
        }
        if (offset > UPLOAD_PER_QUOTA * quotaBytes) {
            throw tooLarge();
        }
        if (offset == 0) {
            discardUpload();
            uploader = call.client();
            upload = FileChannel.open(
                    Files.createTempFile(directory, "upload", ".tmp"),
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.DELETE_ON_CLOSE);
        }
        final FileChannel file = upload;
        if (file == null || uploader != call.client() || file.position() != offset) {
            throw refusal("the transfer of the backup was interrupted. Try again");
        }
        return file;
    }

    /** Refuses a backup for which the heap may be too small, before the state machine reads it. */
    private void checkQuota(final DataInputStream backup) throws IOException {
        if (backup.readInt() != BackupFormat.MAGIC) {
            throw refusal("the file is not a backup of a store of this release");
        }
        backup.skipNBytes(Long.BYTES);
        final Map<String, Long> sizes = new HashMap<>();
        long bytes = 0;
        // Within one revision, a write may precede the deletion that makes space for it.
        while (bytes <= quotaBytes + Request.MAX_TRANSACTION_BYTES && backup.readBoolean()) {
            final KeyValue entry = KeyValue.read(backup);
            final Long former =
                    entry.isDeleted() ? sizes.remove(entry.key()) : sizes.put(entry.key(), entry.footprint());
            bytes += sizes.getOrDefault(entry.key(), 0L) - Objects.requireNonNullElse(former, 0L);
        }
        if (bytes > quotaBytes) {
            throw tooLarge();
        }
    }

    private GatunException tooLarge() {
        return refusal(
                "the backup exceeds this server's quota of " + quotaBytes + " bytes. Raise the quota of every server");
    }

    private static GatunException refusal(final String reason) {
        return new GatunException(reason, CsError.FAILED_OPERATION);
    }

    /** Frees the disk space of a client's incomplete upload, without blocking. */
    void onDisconnect(final long client) {
        if (uploader == client) {
            thread.execute(() -> discardUploadOf(client));
        }
    }

    private void discardUploadOf(final long client) {
        if (uploader == client) {
            discardUpload();
        }
    }

    private void discardUpload() {
        try (FileChannel _ = upload) {
            upload = null;
        } catch (final IOException e) {
            // Its content is not needed.
        }
    }

    void close() {
        thread.shutdownNow();
        discardUpload();
    }
}
