package org.gatun.engine.service.journal;

import java.util.Locale;
import java.util.regex.Pattern;

/** The fields of a {@link JournalEntry}. All are optional. Times and durations are in milliseconds. */
public enum JournalField {
    /** The time since the epoch, by the node's own clock. */
    AT(Type.NUMBER),
    /** How far that clock has been stepped since the engine started. */
    STEP(Type.NUMBER),
    /** The id of a new ring, or else of the node's last ring that finished its synchronisation. */
    RING(Type.TEXT),
    /** The id of the previous ring that finished its synchronisation. Absent after a start. */
    BEFORE(Type.TEXT),
    /** The members of a new ring. */
    MEMBERS(Type.NODES),
    /** The members that have come from another ring. */
    JOINED(Type.NODES),
    /** The nodes that left with a leave message. */
    ANNOUNCED(Type.NODES),
    /** The nodes that left with an exit notice. */
    EXITED(Type.NODES),
    /** The nodes that left without either. */
    MISSING(Type.NODES),
    /** How long service had been stopped: since the last progress, or since the start of an announced change. */
    STOPPED(Type.NUMBER),
    /** The token timeout, if it expired. */
    TOKEN(Type.NUMBER),
    /** How long this node's process was paused. */
    PAUSE(Type.NUMBER),
    /** 1 if this node failed to receive messages that the others received. */
    FAILED_TO_RECEIVE(Type.NUMBER),
    /** The member that lacked a message while the token kept rotating. */
    LAGGING(Type.NODES),
    /** Pairs of running nodes that could not reach each other, such as {@code 1-3 2-4}. */
    MISSING_LINKS(Type.TEXT),
    /** This node's links that were down, such as {@code link 0 to nodes 2 3}. */
    DOWN_LINKS(Type.TEXT),
    /** {@code yes}, {@code no}, or {@code none} without a quorum provider. Absent until a ring has synchronised. */
    QUORUM(Type.TEXT),
    /** The previous value of {@link #QUORUM}. */
    WAS(Type.TEXT),
    /** The votes present. */
    VOTES(Type.NUMBER),
    /** The expected votes. */
    EXPECTED(Type.NUMBER),
    /** The votes required for quorum. */
    NEEDED(Type.NUMBER),
    /** {@code yes} if the quorum device votes for this node, otherwise {@code no}. Absent without a device. */
    DEVICE(Type.TEXT),
    /** The node that the entry is about. */
    NODE(Type.NODES),
    /** See {@link JournalEntry.Kind}. */
    TEXT(Type.TEXT),
    /** The number of entries directly before this one that a full journal has dropped. */
    DROPPED(Type.NUMBER),
    /** 1 if the ring or its quorum may have changed without a record, directly before this entry. */
    GAP(Type.NUMBER);

    private enum Type {
        NUMBER("-?\\d{1,15}"),
        NODES("\\d{1,10}( \\d{1,10}){0,255}"),
        TEXT("[ -~]{1," + JournalEntry.TEXT_MAX + "}");

        private final Pattern syntax;

        Type(final String syntax) {
            this.syntax = Pattern.compile(syntax);
        }
    }

    final String label = name().toLowerCase(Locale.ROOT).replace('_', '-');
    private final Type type;

    JournalField(final Type type) {
        this.type = type;
    }

    boolean accepts(final String value) {
        return type.syntax.matcher(value).matches();
    }
}
