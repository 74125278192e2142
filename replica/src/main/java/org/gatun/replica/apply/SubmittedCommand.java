package org.gatun.replica.apply;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.gatun.GatunException;
import org.gatun.replica.wire.Batch;

/** A command or a read of this process, and its outcome. */
public final class SubmittedCommand {
    /** The approximate heap usage of a submission without its command, in bytes. */
    private static final int OVERHEAD_BYTES = 512;

    /** The command, or {@code null} for a read. */
    public final byte[] command;
    /** The number of submissions of this replica up to and including this one. */
    long ordinal;
    /** A command's sequence number, assigned when it is first sent. Replicas apply commands in this order. */
    public long number;
    /** Whether the engine has refused the command. It has then failed, and a no-op takes its number. */
    boolean isRefused;
    /** The state machine's result, or {@code null} until the command has been applied. Empty for a read. */
    public byte[] response;
    /** The reason why the command failed, or {@code null}. */
    public GatunException failure;
    /** The future that the caller waits on. The protocol core never touches it. */
    public final CompletableFuture<byte[]> result = new CompletableFuture<>();

    /** The number of the tick before which it was submitted. */
    public long tick;
    /** The time of the submission, from {@code System.nanoTime()}. The protocol core never touches it. */
    public long startNs;

    /** What a read runs on the applier thread, or {@code null}. Must not throw. */
    volatile Supplier<?> query;
    /** The query's result, set with the response. */
    public Object queryResult;

    public SubmittedCommand(final byte[] command, final Supplier<?> query) {
        this.command = command;
        this.query = query;
    }

    /** Returns the approximate heap usage in bytes. */
    long footprint() {
        return OVERHEAD_BYTES + (command == null ? 0L : command.length);
    }

    /** Returns a command's length in a {@link Batch}. */
    int encodedLength() {
        return Integer.BYTES + (isRefused ? 0 : command.length);
    }

    /** Completes the future with the result or the failure. */
    public void complete() {
        if (failure == null) {
            result.complete(response);
        } else {
            result.completeExceptionally(failure);
        }
    }
}
