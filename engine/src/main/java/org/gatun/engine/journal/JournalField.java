package org.gatun.engine.journal;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.gatun.engine.config.model.KnetLink;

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
    /** This node's links to members that were down, or that have just gone down. */
    DOWN_LINKS(Type.LINKS),
    /** Those that have just been found to lose or delay packets. */
    DEGRADED_LINKS(Type.LINKS),
    /** Those that have just recovered from either. */
    UP_LINKS(Type.LINKS),
    /** The links that now carry the data to the members whose links have changed, unless they are silent too. */
    USED_LINKS(Type.LINKS),
    /** How long the failed links had been silent. They failed within a ping interval after that began. */
    SILENT(Type.NUMBER),
    /** Whether the node has quorum. Absent until a ring has synchronised. */
    QUORUM(Type.VOTE),
    /** The previous value of {@link #QUORUM}. */
    WAS(Type.VOTE),
    /** The votes present. */
    VOTES(Type.NUMBER),
    /** The expected votes. */
    EXPECTED(Type.NUMBER),
    /** The votes required for quorum. */
    NEEDED(Type.NUMBER),
    /** Whether the quorum device votes for this node. Absent without a device. */
    DEVICE(Type.VOTE),
    /** The node that the entry is about. */
    NODE(Type.NODES),
    /** See {@link JournalEntry.Kind}. */
    TEXT(Type.TEXT),
    /** The number of entries directly before this one that a full journal has dropped. */
    DROPPED(Type.NUMBER),
    /** 1 if the ring or its quorum may have changed without a record, directly before this entry. */
    GAP(Type.NUMBER);

    /** The most links in a field. Further ones are omitted. */
    static final int LINKS_MAX = 32;

    private static final Pattern PROSE_LINK = Pattern.compile("link ([0-7]) to nodes?((?: -?\\d{1,10})+)");

    private enum Type {
        NUMBER("-?\\d{1,15}"),
        NODES("\\d{1,10}( \\d{1,10}){0,255}"),
        /** A list of link numbers and the nodes at their other ends, such as {@code 0:2 0:3}. */
        LINKS("[0-7]:\\d{1,10}( [0-7]:\\d{1,10}){0," + (LINKS_MAX - 1) + "}"),
        VOTE("yes|no|none"),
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

    /** Returns the value of untrusted text, or {@code null} if it is invalid. */
    Object parse(final String stored) {
        final String text = this == DOWN_LINKS && stored.startsWith("link ") ? linksOfProse(stored) : stored;
        if (!type.syntax.matcher(text).matches()) {
            return null;
        }
        return switch (type) {
            case NUMBER -> Long.valueOf(text);
            case NODES -> Stream.of(text.split(" ")).map(JournalField::nodeId).toList();
            case LINKS ->
                Stream.of(text.split(" "))
                        .map(link -> new KnetLink(nodeId(link.substring(2)), link.charAt(0) - '0'))
                        .toList();
            case VOTE -> VoteState.valueOf(text.toUpperCase(Locale.ROOT));
            case TEXT -> text;
        };
    }

    /** Converts the form that journals may have on disk: {@code link 0 to nodes 2 3 and link 1 to node 3}. */
    private static String linksOfProse(final String text) {
        return PROSE_LINK
                .matcher(text)
                .results()
                .flatMap(link -> Stream.of(link.group(2).strip().split(" "))
                        .map(node -> link.group(1) + ':' + format(nodeId(node))))
                .limit(LINKS_MAX)
                .collect(Collectors.joining(" "));
    }

    private static int nodeId(final String text) {
        return (int) Long.parseLong(text);
    }

    /** Returns the text of a value. */
    static String format(final Object value) {
        return switch (value) {
            case List<?> list -> list.stream().map(JournalField::format).collect(Collectors.joining(" "));
            case Integer nodeId -> Integer.toUnsignedString(nodeId);
            case KnetLink link -> link.link() + ":" + format(link.nodeId());
            case VoteState state -> state.name().toLowerCase(Locale.ROOT);
            default -> value.toString();
        };
    }
}
