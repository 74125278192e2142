package org.gatun.coordination;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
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
record Reply(Status status, String message, long number, List<Entry> entries) {
    static final Reply OTHER_STATE = failure(
            Status.OTHER_STATE,
            "the store has been recovered, restored or created again since this client first used it, so writes may be"
                    + " missing. To continue with the new state, open the store again");

    /** The kinds of outcome. Their ordinals are stored and sent. */
    enum Status {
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

    static Reply of(final long number, final List<Entry> entries) {
        return new Reply(Status.OK, "", number, entries);
    }

    static Reply partial(final long revision, final List<Entry> page) {
        return new Reply(Status.PARTIAL, "", revision, page);
    }

    static Reply failure(final Status status, final String message) {
        return new Reply(status, Wire.truncate(message), 0, List.of());
    }

    /** Returns the reply for a failed call of the replica. */
    static Reply failure(final GatunException e) {
        final Status lost = e instanceof final StateLostException loss && loss.hasSurvivor()
                ? Status.STATE_LOST_WITH_SURVIVOR
                : Status.STATE_LOST;
        return failure(e instanceof StateLostException ? lost : Status.FAILED, descriptionOf(e));
    }

    /** Returns the message without the error code, which a new exception appends again. */
    static String descriptionOf(final GatunException e) {
        return String.valueOf(e.getMessage()).replaceFirst(": CS_ERR_\\w+ \\(error=\\d+\\)$", "");
    }

    boolean isSuccess() {
        return status == Status.OK || hasMore();
    }

    boolean hasMore() {
        return status == Status.PARTIAL;
    }

    /** Returns whether the servers have no state. */
    boolean isLoss() {
        return status == Status.STATE_LOST || status == Status.STATE_LOST_WITH_SURVIVOR;
    }

    /** Returns this reply if it is a failure, and otherwise that of the next step. */
    Reply andThen(final Supplier<Reply> next) {
        return isSuccess() ? next.get() : this;
    }

    /** Returns the exception for a failure. */
    GatunException exception() {
        return switch (status) {
            case SESSION_ENDED -> new SessionEndedException(message);
            case REVISION_UNAVAILABLE -> new RevisionUnavailableException(message);
            case STATE_LOST, OTHER_STATE -> new StateLostException(message, false);
            case FULL -> new GatunException(message, CsError.NO_SPACE);
            case STATE_LOST_WITH_SURVIVOR -> new StateLostException(message, true);
            case OK, PARTIAL, FAILED -> new GatunException(message, CsError.FAILED_OPERATION);
        };
    }

    @SuppressWarnings("EnumOrdinal") // The ordinal is the documented encoding.
    void write(final DataOutputStream out) throws IOException {
        out.writeByte(status.ordinal());
        out.writeUTF(message);
        out.writeLong(number);
        Wire.writeList(out, entries, Entry::write);
    }

    static Reply read(final DataInputStream in) throws IOException {
        return new Reply(
                Wire.readEnum(in, Status.values()), in.readUTF(), in.readLong(), Wire.readList(in, Entry::read));
    }
}
