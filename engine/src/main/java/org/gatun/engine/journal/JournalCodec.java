package org.gatun.engine.journal;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.gatun.engine.config.model.KnetLink;
import org.gatun.engine.totem.RingId;

/**
 * The text of a {@link JournalEntry}. It is the kind and then the fields, in printable ASCII: {@code formed; at
 * 1700000000000; ring 1.2c; before 1.28; members 1 2; exited 3}. A field that is empty, zero, false or unknown is omitted.
 * Other releases read this text from the disk and from members. Stateless.
 */
public final class JournalCodec {
    /** The length at which a text field is cut. */
    public static final int TEXT_MAX = 300;
    /** The most links in a field. Further ones are omitted. */
    public static final int LINKS_MAX = 32;

    private static final String SEPARATOR = "; ";

    private JournalCodec() {}

    /** Returns the text of an entry. */
    public static String format(final JournalEntry entry) {
        return new FieldWriter(kindOf(entry))
                .number("at", entry.stamp().atMs())
                .number("step", entry.stamp().stepMs())
                .text("ring", entry.stamp().ringText())
                .text("before", textOf(entry.membership().before()))
                .nodes("members", entry.membership().members())
                .nodes("joined", entry.membership().joined())
                .nodes("announced", entry.membership().announced())
                .nodes("exited", entry.membership().exited())
                .nodes("missing", entry.membership().missing())
                .number("stopped", entry.interruption().stoppedMs())
                .number("token", entry.interruption().tokenMs())
                .number("pause", entry.interruption().pauseMs())
                .number("failed-to-receive", entry.interruption().failedToReceive() ? 1 : 0)
                .number("lagging", Integer.toUnsignedLong(entry.interruption().lagging()))
                .text("missing-links", entry.interruption().missingLinks())
                .links("down-links", entry.downLinks())
                .links("degraded-links", entry.links().degraded())
                .links("up-links", entry.links().up())
                .links("used-links", entry.links().used())
                .number("silent", entry.links().silentMs())
                .vote("quorum", entry.quorum().state())
                .vote("was", entry.quorum().was())
                .number("votes", entry.quorum().votes())
                .number("expected", entry.quorum().expected())
                .number("needed", entry.quorum().needed())
                .vote("device", entry.quorum().device())
                .nodes("node", entry.node().isPresent() ? List.of(entry.node().getAsInt()) : List.of())
                .text("text", entry.text())
                .number("dropped", entry.stamp().dropped())
                .number("gap", entry.stamp().followsGap() ? 1 : 0)
                .out
                .toString();
    }

    /**
     * Parses untrusted text. It ignores the fields that the kind does not have, which may come from later versions.
     *
     * @return the entry, or empty if its kind is unknown or a field is invalid
     */
    static Optional<JournalEntry> parse(final String text) {
        final FieldReader in = new FieldReader(text);
        final List<KnetLink> down = in.links("down-links");
        final Parts parts = new Parts(
                new MembershipChange(
                        in.ring("before"),
                        in.nodes("members"),
                        in.nodes("joined"),
                        in.nodes("announced"),
                        in.nodes("exited"),
                        in.nodes("missing")),
                new Interruption(
                        in.number("stopped"),
                        in.number("token"),
                        in.number("pause"),
                        in.number("failed-to-receive") != 0,
                        in.node("lagging").orElse(0),
                        in.text("missing-links"),
                        down),
                new LinkChange(
                        down,
                        in.links("degraded-links"),
                        in.links("up-links"),
                        in.links("used-links"),
                        in.number("silent")),
                new QuorumChange(
                        in.vote("quorum"),
                        in.vote("was"),
                        in.number("votes"),
                        in.number("expected"),
                        in.number("needed"),
                        in.vote("device")),
                in.node("node"),
                in.text("text"));
        final Stamp stamp = new Stamp(
                in.number("at"), in.number("step"), in.ring("ring"), in.number("dropped"), in.number("gap") != 0);
        return in.isValid ? Optional.ofNullable(parts.toEntry(in.parts[0], stamp)) : Optional.empty();
    }

    /** Returns a copy of an entry that says what is missing before it. See {@link Stamp}. */
    public static JournalEntry withDropped(final JournalEntry entry, final long dropped, final boolean followsGap) {
        final Stamp old = entry.stamp();
        return new Parts(
                        entry.membership(),
                        entry.interruption(),
                        entry.links(),
                        entry.quorum(),
                        entry.node(),
                        entry.text())
                .toEntry(kindOf(entry), new Stamp(old.atMs(), old.stepMs(), old.ring(), dropped, followsGap));
    }

    /** Returns text as a field would hold it: cut, and without separators and unprintable characters. */
    public static String sanitize(final String text) {
        final char[] chars =
                text.substring(0, Math.min(text.length(), TEXT_MAX)).toCharArray();
        for (int i = 0; i < chars.length; i++) {
            chars[i] = chars[i] == ';' ? ',' : chars[i] < ' ' || chars[i] > '~' || chars[i] == '|' ? '?' : chars[i];
        }
        return new String(chars);
    }

    static String textOf(final RingId ring) {
        return ring.equals(RingId.NONE) ? "" : ring.toString();
    }

    private static String kindOf(final JournalEntry entry) {
        return switch (entry) {
            case JournalEntry.Start _ -> "start";
            case JournalEntry.Formed _ -> "formed";
            case JournalEntry.Votes _ -> "votes";
            case JournalEntry.Stall _ -> "stall";
            case JournalEntry.Link _ -> "link";
            case JournalEntry.Reload _ -> "reload";
            case JournalEntry.Refusal _ -> "refusal";
            case JournalEntry.Exit _ -> "exit";
            case JournalEntry.PeerExit _ -> "peer-exit";
            case JournalEntry.Crash _ -> "crash";
            case JournalEntry.FormerName _ -> "former-name";
            case JournalEntry.Damage _ -> "damage";
            case JournalEntry.Now _ -> "now";
            case JournalEntry.Saved _ -> "saved";
        };
    }

    /** What an entry of any kind may consist of, besides its stamp. */
    private record Parts(
            MembershipChange membership,
            Interruption interruption,
            LinkChange links,
            QuorumChange quorum,
            OptionalInt node,
            String text) {
        /** Returns {@code null} if the kind is unknown. */
        JournalEntry toEntry(final String kind, final Stamp stamp) {
            return switch (kind) {
                case "start" -> new JournalEntry.Start(stamp);
                case "formed" -> new JournalEntry.Formed(stamp, membership, interruption, quorum);
                case "votes" -> new JournalEntry.Votes(stamp, quorum, text);
                case "stall" -> new JournalEntry.Stall(stamp, interruption);
                case "link" -> new JournalEntry.Link(stamp, links);
                case "reload" -> new JournalEntry.Reload(stamp, text);
                case "refusal" -> new JournalEntry.Refusal(stamp, text);
                case "exit" -> new JournalEntry.Exit(stamp, interruption, text);
                case "peer-exit" -> new JournalEntry.PeerExit(stamp, node, text);
                case "crash" -> new JournalEntry.Crash(stamp, interruption);
                case "former-name" -> new JournalEntry.FormerName(stamp, node, text);
                case "damage" -> new JournalEntry.Damage(stamp, text);
                case "now" -> new JournalEntry.Now(stamp, interruption, text);
                case "saved" -> new JournalEntry.Saved(stamp, interruption);
                default -> null;
            };
        }
    }

    private static final class FieldWriter {
        private final StringBuilder out;

        FieldWriter(final String kind) {
            out = new StringBuilder(kind);
        }

        FieldWriter number(final String label, final long number) {
            if (number != 0) {
                out.append(SEPARATOR).append(label).append(' ').append(number);
            }
            return this;
        }

        FieldWriter text(final String label, final String text) {
            if (!text.isEmpty()) {
                out.append(SEPARATOR).append(label).append(' ').append(sanitize(text));
            }
            return this;
        }

        FieldWriter vote(final String label, final VoteState state) {
            return text(label, state.isKnown() ? state.name().toLowerCase(Locale.ROOT) : "");
        }

        FieldWriter nodes(final String label, final List<Integer> nodes) {
            for (int i = 0; i < nodes.size(); i++) {
                item(label, i).append(Integer.toUnsignedLong(nodes.get(i)));
            }
            return this;
        }

        FieldWriter links(final String label, final List<KnetLink> links) {
            for (int i = 0; i < Math.min(links.size(), LINKS_MAX); i++) {
                final KnetLink link = links.get(i);
                item(label, i).append(link.link()).append(':').append(Integer.toUnsignedLong(link.nodeId()));
            }
            return this;
        }

        private StringBuilder item(final String label, final int index) {
            return (index == 0 ? out.append(SEPARATOR).append(label) : out).append(' ');
        }
    }

    private static final class FieldReader {
        private static final Pattern NUMBER = Pattern.compile("-?\\d{1,15}");
        private static final Pattern RING = Pattern.compile("\\p{XDigit}{1,8}\\.\\p{XDigit}{1,16}");
        private static final Pattern NODES = Pattern.compile("\\d{1,10}( \\d{1,10}){0,255}");
        /** A list of link numbers and the nodes at their other ends, such as {@code 0:2 0:3}. */
        private static final Pattern LINKS =
                Pattern.compile("[0-7]:\\d{1,10}( [0-7]:\\d{1,10}){0," + (LINKS_MAX - 1) + "}");

        private static final Pattern PROSE_LINK = Pattern.compile("link ([0-7]) to nodes?((?: -?\\d{1,10})+)");
        private static final Pattern VOTE = Pattern.compile("yes|no|none");
        private static final Pattern TEXT = Pattern.compile("[ -~]{1," + TEXT_MAX + "}");

        private final String[] parts;
        /** Whether all fields that were asked for are absent or valid. */
        private boolean isValid = true;

        FieldReader(final String text) {
            parts = text.split(SEPARATOR, -1);
        }

        long number(final String label) {
            return value(label, NUMBER).map(Long::parseLong).orElse(0L);
        }

        String text(final String label) {
            return value(label, TEXT).orElse("");
        }

        VoteState vote(final String label) {
            return VoteState.valueOf(value(label, VOTE).orElse("unknown").toUpperCase(Locale.ROOT));
        }

        RingId ring(final String label) {
            final String[] halves = value(label, RING).orElse("0.0").split("\\.");
            return new RingId(Integer.parseUnsignedInt(halves[0], 16), Long.parseUnsignedLong(halves[1], 16));
        }

        OptionalInt node(final String label) {
            return items(label, NODES).mapToInt(FieldReader::nodeId).findFirst();
        }

        List<Integer> nodes(final String label) {
            return items(label, NODES).map(FieldReader::nodeId).toList();
        }

        List<KnetLink> links(final String label) {
            return items(label, LINKS)
                    .map(link -> new KnetLink(nodeId(link.substring(2)), link.charAt(0) - '0'))
                    .toList();
        }

        /** Returns the last value of a field, or empty if it is absent or the entry is invalid. */
        private Optional<String> value(final String label, final Pattern syntax) {
            String value = null;
            for (final String part : parts) {
                if (part.startsWith(label) && part.startsWith(" ", label.length())) {
                    value = part.substring(label.length() + 1);
                    value = part.startsWith("down-links link ") ? linksOfProse(value) : value;
                    isValid &= syntax.matcher(value).matches();
                }
            }
            return isValid ? Optional.ofNullable(value) : Optional.empty();
        }

        private Stream<String> items(final String label, final Pattern syntax) {
            return value(label, syntax).stream().flatMap(list -> Stream.of(list.split(" ")));
        }

        private static int nodeId(final String text) {
            return (int) Long.parseLong(text);
        }

        /** Converts the form that journals may have on disk: {@code link 0 to nodes 2 3 and link 1 to node 3}. */
        private static String linksOfProse(final String text) {
            return PROSE_LINK
                    .matcher(text)
                    .results()
                    .flatMap(link -> Stream.of(link.group(2).strip().split(" "))
                            .map(node -> link.group(1) + ':' + Integer.toUnsignedString(nodeId(node))))
                    .limit(LINKS_MAX)
                    .collect(Collectors.joining(" "));
        }
    }
}
