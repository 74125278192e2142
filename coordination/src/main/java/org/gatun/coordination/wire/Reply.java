package org.gatun.coordination.wire;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.gatun.GatunException;
import org.gatun.StateLostException;
import org.gatun.ipc.api.CsError;

/**
 * The outcome of a {@link Request}.
 *
 * @param message the description of a failure
 * @param number for a read, the store's revision; for an addition, the sum; for another write, its revision, or 0 if it
 *     has changed nothing
 */
public record Reply(Status status, String message, long number, List<KeyValue> entries) {
    public static final Reply OTHER_STATE = failure(
            Status.OTHER_STATE,
            "the store has been recovered, restored or created again since this client first used it, so writes may be"
                    + " missing. To continue with the new state, open the store again");

    /** The kinds of outcome. Their ordinals are stored and sent. */
    public enum Status {
        OK,
        /** A page, after which there may be more. */
        PARTIAL,
        FAILED,
        SESSION_ENDED,
        REVISION_UNAVAILABLE,
        STATE_LOST,
        STATE_LOST_WITH_SURVIVOR,
        OTHER_STATE,
        FULL
    }

    public static Reply of(final long number, final List<KeyValue> entries) {
        return new Reply(Status.OK, "", number, entries);
    }

    public static Reply partial(final long revision, final List<KeyValue> page) {
        return new Reply(Status.PARTIAL, "", revision, page);
    }

    public static Reply failure(final Status status, final String message) {
        return new Reply(status, Wire.truncate(message), 0, List.of());
    }

    /** Returns the reply for a failed call of the replica. */
    public static Reply failure(final GatunException e) {
        final Status lost = e instanceof final StateLostException loss && loss.hasSurvivor()
                ? Status.STATE_LOST_WITH_SURVIVOR
                : Status.STATE_LOST;
        return failure(e instanceof StateLostException ? lost : Status.FAILED, descriptionOf(e));
    }

    public static Reply notANumber(final String key) {
        return failure(Status.FAILED, "the value of " + key + " is not a decimal number");
    }

    /** Returns the failure of a future or a thread as an exception of this library. */
    public static GatunException unwrap(final Throwable failure) {
        final Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof final GatunException known
                ? known
                : new GatunException("the call has failed: " + cause, CsError.FAILED_OPERATION, cause);
    }

    /** Returns the message without the error code, which a new exception appends again. */
    public static String descriptionOf(final GatunException e) {
        return String.valueOf(e.getMessage()).replaceFirst(": CS_ERR_\\w+ \\(error=\\d+\\)$", "");
    }

    public boolean isSuccess() {
        return status == Status.OK || hasMore();
    }

    public boolean hasMore() {
        return status == Status.PARTIAL;
    }

    /** Returns whether the servers have no state. */
    public boolean isLoss() {
        return status == Status.STATE_LOST || status == Status.STATE_LOST_WITH_SURVIVOR;
    }

    /** Returns this reply if it is a failure, and otherwise that of the next step. */
    public Reply andThen(final Supplier<Reply> next) {
        return isSuccess() ? next.get() : this;
    }

    /** Returns the exception for a failure. */
    public GatunException exception() {
        return switch (status) {
            case SESSION_ENDED -> new GatunException(message, CsError.CONTEXT_NOT_FOUND);
            case REVISION_UNAVAILABLE -> new GatunException(message, CsError.NAME_NOT_FOUND);
            case STATE_LOST, OTHER_STATE -> new StateLostException(message, /* hasSurvivor= */ false);
            case FULL -> new GatunException(message, CsError.NO_SPACE);
            case STATE_LOST_WITH_SURVIVOR -> new StateLostException(message, /* hasSurvivor= */ true);
            case OK, PARTIAL, FAILED -> new GatunException(message, CsError.FAILED_OPERATION);
        };
    }

    @SuppressWarnings("EnumOrdinal") // The ordinal is the documented encoding.
    public void write(final DataOutputStream out) throws IOException {
        out.writeByte(status.ordinal());
        out.writeUTF(message);
        out.writeLong(number);
        Wire.writeList(out, entries, KeyValue::write);
    }

    public static Reply read(final DataInputStream in) throws IOException {
        return new Reply(
                Wire.readEnum(in, Status.values()), in.readUTF(), in.readLong(), Wire.readList(in, KeyValue::read));
    }
}
