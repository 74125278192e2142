package org.gatun.tools.sam;

import java.lang.foreign.MemorySegment;
import java.util.concurrent.CompletableFuture;
import org.gatun.ipc.client.SamChannel;

/** An input to the supervisor's event loop. Any thread may create one. */
sealed interface SamEvent {
    /**
     * A request from the supervised program.
     *
     * @param message the complete, unvalidated message
     * @param reply must be completed with the response, or with {@code null} for none; the channel's thread waits for
     *     it
     */
    record Request(SamChannel channel, MemorySegment message, CompletableFuture<MemorySegment> reply)
            implements SamEvent {}

    /** A channel was closed. This event follows all of the channel's requests. */
    record HangUp(SamChannel channel) implements SamEvent {}

    /** A child process exited. */
    record Exit(SamChild child) implements SamEvent {}

    /** A quorum state reported by the engine. */
    record QuorumUpdate(SamQuorum quorum, SamQuorum.State state) implements SamEvent {}

    /** The supervisor received a termination signal. */
    record Signal(int number) implements SamEvent {}
}
