package org.gatun.sim.evs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.gatun.engine.totem.RingId;
import org.gatun.sim.evs.ProcessId.Change;

/**
 * Converts the recordings of {@code cpgrecorder.c}, on any engine, into a trace of one group's clients. Clients see
 * neither tokens nor sequence numbers nor synchronization, so only C1 to C8 can be checked on such a trace. Not
 * thread-safe.
 *
 * <p>A recording without a final event comes from a killed process. Its last send may have been accepted even though
 * the result is missing.
 */
public final class ObservedTrace {
    private static final String SUFFIX = ".observed";
    private static final Pattern NAME = Pattern.compile("(\\d+)-(\\d+)\\" + SUFFIX);
    private static final String EMPTY = "-";

    private final ProcessTrace client;
    private final String group;
    private final List<String> lines;
    private final Set<RingId> unreported;
    private final Set<RingId> incomplete;
    private RingId ring = RingId.NONE;
    private boolean knowsRing;
    private boolean ringBeganWithView;
    private boolean ended;
    private String[] pending;

    private ObservedTrace(
            final ProcessTrace client, final String group, final List<String> lines, final KnownBugExemptions engines) {
        this.client = client;
        this.group = group;
        this.lines = lines;
        unreported = rings(engines.unreported(), client.id.nodeId());
        incomplete = rings(engines.incomplete(), client.id.nodeId());
    }

    /**
     * Reads all recordings in a directory, allowing for known bugs of C engines.
     *
     * @param engines which engines are Gatun, and the rings that are exempt from checks
     * @throws IOException if a file cannot be read or has an invalid line; the message names the file and line
     */
    public static Trace read(final Path directory, final String group, final KnownBugExemptions engines)
            throws IOException {
        final List<Path> files;
        try (Stream<Path> all = Files.list(directory)) {
            files = all.filter(file -> file.toString().endsWith(SUFFIX))
                    .sorted()
                    .toList();
        }
        final Trace trace = new Trace();
        trace.setCorosyncNodes(node -> !engines.gatun().contains(node));
        for (final Path file : files) {
            final Matcher name = NAME.matcher(file.getFileName().toString());
            if (!name.matches()) {
                throw new IOException("no NODE-PID" + SUFFIX + ": " + file);
            }
            final ProcessId id = new ProcessId(Integer.parseInt(name.group(1)), Integer.parseInt(name.group(2)));
            new ObservedTrace(trace.process(id), group, Files.readAllLines(file), engines).convert(file);
        }
        return trace;
    }

    private void convert(final Path file) throws IOException {
        for (int i = 0; i < lines.size(); i++) {
            try {
                event(i, lines.get(i).split(" ", -1));
            } catch (final IllegalArgumentException | IndexOutOfBoundsException e) {
                throw new IOException(file + ":" + (i + 1) + ": " + lines.get(i), e);
            }
        }
        acceptPending();
        if (!ended) {
            client.end();
        }
    }

    private void event(final int line, final String[] words) {
        switch (words[0]) {
            case "join" -> client.join(group);
            case "send" -> pending = words;
            case "taken" -> acceptPending();
            case "refused" -> {
                pending = null;
                client.refused(group, /* synchronising= */ false);
            }
            case "got" -> {
                final ProcessId sender = new ProcessId(Integer.parseInt(words[1]), Integer.parseInt(words[2]));
                client.deliverToClient(group, sender, Long.parseLong(words[3]), hash(words[4]));
            }
            case "view" -> view(line, words);
            case "ring" -> {
                ring = ring(words);
                knowsRing = true;
                if (!ringBeganWithView) {
                    markRingStart(ring);
                }
                ringBeganWithView = false;
                client.ringChange(
                        ring, list(words[2]).mapToInt(Integer::parseUnsignedInt).toArray());
            }
            case "quorum" -> client.quorumRing(ring(words));
            case "leave" -> {
                ended = true;
                client.leave(group);
            }
            case "gone" -> {
                acceptPending();
                ended = true;
                client.fail();
            }
            case "settled" -> {
                ended = true;
                client.settled();
            }
            default -> throw new IllegalArgumentException("unknown event");
        }
    }

    private void acceptPending() {
        if (pending != null) {
            client.accepted(group, Long.parseLong(pending[1]), hash(pending[2]), /* synchronising= */ false);
            pending = null;
        }
    }

    private void view(final int line, final String[] words) {
        final List<Change> left = list(words[2]).map(Change::parse).toList();
        final List<Change> joined = list(words[3]).map(Change::parse).toList();
        final boolean withRing =
                !knowsRing || Stream.concat(left.stream(), joined.stream()).anyMatch(Change::isNodeChange);
        final RingId in = withRing ? nextRing(line) : ring;
        if (withRing) {
            markRingStart(in);
        }
        ringBeganWithView = withRing;
        client.view(group, in, list(words[1]).map(ProcessId::parse).toList(), left, joined);
    }

    /** Applies a ring's exemptions to the next event, which is the first in that ring. */
    private void markRingStart(final RingId next) {
        if (unreported.contains(next)) {
            client.unreportedDeparture();
        }
        if (incomplete.contains(next)) {
            client.incomplete();
        }
    }

    /**
     * Returns the next ring in the recording. The first view, and a view caused by a ring change, are recorded before
     * their ring.
     */
    private RingId nextRing(final int line) {
        return lines.stream()
                .skip(line)
                .filter(next -> next.startsWith("ring "))
                .findFirst()
                .map(next -> ring(next.split(" ")))
                .orElse(RingId.NONE);
    }

    private static Set<RingId> rings(final Map<Integer, Set<String>> names, final int node) {
        return names.getOrDefault(node, Set.of()).stream()
                .map(ConfigurationId::parseRing)
                .collect(Collectors.toSet());
    }

    private static RingId ring(final String[] words) {
        return ConfigurationId.parseRing(words[1]);
    }

    private static Stream<String> list(final String text) {
        return text.equals(EMPTY) ? Stream.empty() : Stream.of(text.split(",", -1));
    }

    private static long hash(final String text) {
        return Long.parseUnsignedLong(text, 16);
    }
}
