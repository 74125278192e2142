package org.gatun.engine.service.journal;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.gatun.engine.totem.RingId;

/**
 * A membership change as observed by one member. Its text form is {@code ring 1.2c; before 1.28; members 1 2; exited 3;
 * …}, with empty fields omitted.
 *
 * @param ring the new ring, or {@link RingId#NONE} in the last record of an engine that stopped without leaving
 * @param before the member's previous ring, or {@link RingId#NONE} at startup
 * @param atMs the time by the member's own clock
 * @param tookMs the time from the first sign of the change until the new ring was installed
 * @param members the members of the new ring
 * @param joined the nodes that were not in this member's previous ring
 * @param left the nodes of the previous ring that have left, by kind of departure
 * @param tokenMs how long the token had been missing when the change began, or 0 if something else triggered it
 * @param pauseMs how long this member's process was paused during the change, or 0 if it was not
 * @param failedToReceive whether this member failed to receive messages that the others received
 * @param missingLinks pairs of running nodes that could not reach each other, such as {@code 1-3 2-4}
 * @param downLinks this member's links that were down when the change began, such as {@code link 0 to nodes 2 3}
 */
public record RingChange(
        RingId ring,
        RingId before,
        long atMs,
        long tookMs,
        List<Integer> members,
        List<Integer> joined,
        Map<DepartureCause, List<Integer>> left,
        long tokenMs,
        long pauseMs,
        boolean failedToReceive,
        String missingLinks,
        String downLinks) {
    /** Separator between entries in the text form of a node's history. */
    public static final String SEPARATOR = " | ";

    private static final String FIELD_SEPARATOR = "; ";
    private static final int HEXADECIMAL = 16;

    /** Parses the changes in a node's history, skipping all other entries. */
    public static List<RingChange> parseAll(final String text) {
        return Pattern.compile(SEPARATOR, Pattern.LITERAL)
                .splitAsStream(text)
                .flatMap(change -> parse(change).stream())
                .toList();
    }

    /**
     * Parses one entry, which may come from another node. Unknown fields from later versions are ignored.
     *
     * @return the change, or empty if the text is not a valid change
     */
    public static Optional<RingChange> parse(final String text) {
        final Map<String, String> fields = new HashMap<>();
        for (final String field : text.split(FIELD_SEPARATOR)) {
            final int space = field.indexOf(' ');
            fields.put(space < 0 ? field : field.substring(0, space), field.substring(space + 1));
        }
        try {
            final Map<DepartureCause, List<Integer>> left = new EnumMap<>(DepartureCause.class);
            for (final DepartureCause departure : DepartureCause.values()) {
                final List<Integer> nodes = nodes(fields.getOrDefault(fieldName(departure), ""));
                if (!nodes.isEmpty()) {
                    left.put(departure, nodes);
                }
            }
            return Optional.of(new RingChange(
                    ringId(fields.getOrDefault("ring", "")),
                    ringId(fields.getOrDefault("before", "0.0")),
                    number(fields, "at"),
                    number(fields, "took"),
                    nodes(fields.getOrDefault("members", "")),
                    nodes(fields.getOrDefault("joined", "")),
                    left,
                    number(fields, "token"),
                    number(fields, "pause"),
                    fields.containsKey("failed-to-receive"),
                    fields.getOrDefault("missing-links", ""),
                    fields.getOrDefault("down-links", "")));
        } catch (final IllegalArgumentException | IndexOutOfBoundsException e) {
            return Optional.empty();
        }
    }

    /** Returns this change as if the member had started in the new ring. */
    public RingChange asStart() {
        return new RingChange(ring, RingId.NONE, atMs, tookMs, members, members, Map.of(), 0, 0, false, "", "");
    }

    private static String fieldName(final DepartureCause departure) {
        return departure.name().toLowerCase(Locale.ROOT);
    }

    private static long number(final Map<String, String> fields, final String name) {
        return Long.parseLong(fields.getOrDefault(name, "0"));
    }

    private static RingId ringId(final String text) {
        final int dot = text.indexOf('.');
        return new RingId(
                Integer.parseUnsignedInt(text.substring(0, dot), HEXADECIMAL),
                Long.parseUnsignedLong(text.substring(dot + 1), HEXADECIMAL));
    }

    private static List<Integer> nodes(final String text) {
        return text.isEmpty()
                ? List.of()
                : Arrays.stream(text.split(" ")).map(Integer::parseUnsignedInt).toList();
    }

    @Override
    public String toString() {
        final List<String> fields =
                new ArrayList<>(List.of("ring " + ring, "before " + before, "at " + atMs, "took " + tookMs));
        add(fields, "members", members);
        add(fields, "joined", joined);
        left.forEach((departure, nodes) -> add(fields, fieldName(departure), nodes));
        if (tokenMs > 0) {
            fields.add("token " + tokenMs);
        }
        if (pauseMs > 0) {
            fields.add("pause " + pauseMs);
        }
        if (failedToReceive) {
            fields.add("failed-to-receive");
        }
        if (!missingLinks.isEmpty()) {
            fields.add("missing-links " + missingLinks);
        }
        if (!downLinks.isEmpty()) {
            fields.add("down-links " + downLinks);
        }
        return String.join(FIELD_SEPARATOR, fields);
    }

    private static void add(final List<String> fields, final String name, final List<Integer> nodes) {
        if (!nodes.isEmpty()) {
            fields.add(
                    name + ' ' + nodes.stream().map(Integer::toUnsignedString).collect(Collectors.joining(" ")));
        }
    }
}
