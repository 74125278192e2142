package org.gatun.coordination;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.gatun.GatunException;
import org.gatun.Replica;
import org.gatun.ReplicaStatus.Phase;
import org.gatun.ipc.api.CsError;
import org.jspecify.annotations.Nullable;

/** Executes the operations of {@link StoreAdmin} that call the replica, one at a time and on a thread of their own. Thread-safe. */
@SuppressWarnings("FutureReturnValueIgnored") // The dependent actions do not throw.
final class AdminExecutor {
    private final Replica replica;
    private final Path directory;
    private final long maxUploadBytes;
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

    private long uploader;

    AdminExecutor(final Replica replica, final Path directory, final long quotaBytes) {
        this.replica = replica;
        this.directory = directory;
        // A backup also has the changes that were made while it was written.
        maxUploadBytes = 4 * quotaBytes;
    }

    /** Executes a call without blocking. Cancelling its future interrupts it. */
    void execute(final Call call, final CompletableFuture<Reply> reply) {
        final Future<?> task = thread.submit(() -> {
            try {
                run(call);
                reply.complete(Reply.of(0, List.of()));
            } catch (final IOException | RuntimeException e) {
                discardUpload();
                reply.complete(Reply.failure(Store.unwrap(e)));
            }
        });
        reply.whenComplete((result, failure) -> task.cancel(failure != null));
    }

    private void run(final Call call) throws IOException {
        switch (call.request().op()) {
            case CREATE -> replica.initialize();
            case RECOVER -> replica.recoverFromSurvivor();
            case CHANGE_VOTERS -> replica.changeVoters(call.request().nodes(), Store.FOREVER);
            case UPLOAD ->
                Channels.newOutputStream(uploadOf(call)).write(call.request().value());
            case RESTORE -> {
                replica.recoverFromSnapshot(
                        Channels.newInputStream(uploadOf(call).position(0)));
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
        if (offset > maxUploadBytes) {
            throw refusal("the backup is much larger than the quota of this server");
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

    private static GatunException refusal(final String reason) {
        return new GatunException(reason, CsError.FAILED_OPERATION);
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
