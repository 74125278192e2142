package org.gatun.tools.sam;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.gatun.ipc.IpcException;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.client.SamChannel;
import org.gatun.ipc.message.ResponseHeader;
import org.gatun.ipc.message.SamMessages;

/**
 * The socket server through which the supervised program talks to its supervisor. It accepts only the current child
 * process. Each connection has its own I/O thread, so a stalled program cannot block the supervisor.
 */
final class SamServer {
    /**
     * A complete, unvalidated request from the program. The channel's thread waits until {@code reply} is completed with
     * the response, or with {@code null} for none.
     */
    record Request(SamChannel channel, MemorySegment message, CompletableFuture<MemorySegment> reply) {}

    /**
     * Maximum number of connections. A program needs one, but a failed one may still be closing when the next is
     * opened.
     */
    private static final int CONNECTIONS_MAX = 4;

    private final String name = "gatun-sam-" + ProcessHandle.current().pid() + "-"
            + Long.toHexString(ThreadLocalRandom.current().nextLong());
    private final int listener;
    private final Consumer<SamInstance.Event> events;
    private final Semaphore permits = new Semaphore(CONNECTIONS_MAX);
    private int childPid;

    /**
     * Starts listening.
     *
     * @param events called on the server's threads
     */
    SamServer(final Consumer<SamInstance.Event> events) throws IpcException {
        this.events = events;
        listener = SamChannel.listen(name);
        Thread.ofPlatform().daemon().name("sam-server").start(this::accept);
    }

    /** Starts a child process, which becomes the only process allowed to connect. */
    synchronized SamChild start(final List<String> command) throws IOException {
        final SamChild child = SamChild.start(command, name);
        childPid = child.pid();
        return child;
    }

    private synchronized boolean isChild(final int pid) {
        return pid == childPid;
    }

    private void accept() {
        while (true) {
            final SamChannel channel = SamChannel.accept(listener);
            if (channel != null) {
                receive(channel);
            }
        }
    }

    private void receive(final SamChannel channel) {
        final CsError error =
                !isChild(channel.peerPid()) ? CsError.ACCESS : permits.tryAcquire() ? CsError.OK : CsError.NO_RESOURCES;
        if (error == CsError.OK) {
            Thread.ofPlatform().daemon().name("sam-program").start(() -> serve(channel));
        } else {
            channel.send(response(SamMessages.REFUSAL, error));
            channel.close();
        }
    }

    private void serve(final SamChannel channel) {
        MemorySegment message = channel.receive();
        while (message != null) {
            final Request request = new Request(channel, message, new CompletableFuture<>());
            events.accept(instance -> instance.handle(request));
            final MemorySegment response = request.reply().join();
            message = response == null || channel.send(response) ? channel.receive() : null;
        }
        channel.close();
        permits.release();
        events.accept(instance -> instance.hangUp(channel));
    }

    /** Returns a response that consists only of a header. */
    static MemorySegment response(final int id, final CsError error) {
        return response(id, error, ResponseHeader.LENGTH);
    }

    /** Returns a response of the given total length, with only its header filled in. */
    static MemorySegment response(final int id, final CsError error, final int length) {
        final MemorySegment response = MemorySegment.ofArray(new byte[length]);
        ResponseHeader.put(response, 0, id, length, error);
        return response;
    }
}
