package org.gatun.engine.journal;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.gatun.engine.totem.NodeIdConflict;

/**
 * The latest observation of one kind of conflict over a node id. Its text is {@code conflict TWO_SENDERS 3
 * 1700000000000}, and it is part of a {@link Journal}.
 *
 * @param atMs the time by the observer's own clock
 */
public record NodeIdConflictRecord(NodeIdConflict kind, int nodeId, long atMs) {
    private static final String PREFIX = "conflict ";

    /** Reads the records in a node's journal, skipping everything else. */
    public static List<NodeIdConflictRecord> parseAll(final String text) {
        return Pattern.compile(Journal.SEPARATOR, Pattern.LITERAL)
                .splitAsStream(text)
                .filter(entry -> entry.startsWith(PREFIX))
                .flatMap(NodeIdConflictRecord::parse)
                .toList();
    }

    private static Stream<NodeIdConflictRecord> parse(final String entry) {
        final String[] fields = entry.split(" ");
        try {
            return Stream.of(new NodeIdConflictRecord(
                    NodeIdConflict.valueOf(fields[1]), Integer.parseUnsignedInt(fields[2]), Long.parseLong(fields[3])));
        } catch (final IllegalArgumentException | IndexOutOfBoundsException e) {
            return Stream.empty();
        }
    }

    /** Describes the node id conflict and its possible causes, as text that follows the name of the observing node. */
    public String describe() {
        final String id = "the id of node " + Integer.toUnsignedString(nodeId);
        return switch (kind) {
            case TWO_SENDERS -> "saw two senders use " + id + ". Possible cause: a duplicate node.";
            case UNLISTED_ADDRESS ->
                "received multicasts with " + id
                        + " from an unlisted address. Possible causes: a foreign cluster, a duplicate node, or NAT.";
        };
    }

    @Override
    public String toString() {
        return PREFIX + kind + ' ' + Integer.toUnsignedString(nodeId) + ' ' + atMs;
    }
}
