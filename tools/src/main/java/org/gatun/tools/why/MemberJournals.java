package org.gatun.tools.why;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.gatun.client.Cmap;
import org.gatun.client.CmapMap;
import org.gatun.client.CmapValue;
import org.gatun.client.CsException;
import org.gatun.engine.config.parser.FileErrorFormatter;
import org.gatun.engine.journal.Journal;
import org.gatun.engine.journal.JournalFile;
import org.gatun.engine.service.MemberReport;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.tools.observe.EngineState;
import org.gatun.tools.observe.MemberReports;

/**
 * The journals that could be obtained.
 *
 * @param journals by node id, the local node's first
 * @param unresponsive the members that did not respond
 * @param problems sentences about what could not be read
 */
public record MemberJournals(Map<Integer, Journal> journals, List<Integer> unresponsive, List<String> problems) {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final Pattern FILE_NAME = Pattern.compile(JournalFile.PREFIX + "(\\d{1,10})");

    /**
     * Makes the local engine request the journals of all members. Takes one second if some do not respond.
     *
     * @return the journals, or empty if the engine keeps none, as with C corosync
     * @throws CsException if no engine is running or it denies access
     */
    public static Optional<MemberJournals> collect(final IpcEndpoint endpoint, final EngineState state)
            throws CsException {
        try (Cmap config = Cmap.open(endpoint, CmapMap.ICMAP);
                Cmap statistics = Cmap.open(endpoint, CmapMap.STATS)) {
            final Optional<CmapValue> local = statistics.find(MemberReport.JOURNAL.key(state.localNodeId()));
            if (local.isEmpty()) {
                return Optional.empty();
            }
            final Map<Integer, Journal> journals = new LinkedHashMap<>();
            journals.put(state.localNodeId(), Journal.parse(local.get().toString()));
            MemberReports.collect(config, statistics, MemberReport.JOURNAL, state.members(), TIMEOUT)
                    .forEach((member, text) -> journals.put(member, Journal.parse(text.toString())));
            final List<Integer> unresponsive = state.members().stream()
                    .filter(id -> !journals.containsKey(id))
                    .toList();
            final List<String> problems = journals.entrySet().stream()
                    .filter(member -> member.getValue().unreadable() > 0)
                    .map(member -> "The journal of node " + Integer.toUnsignedString(member.getKey())
                            + " is incomplete: " + member.getValue().problem() + '.')
                    .toList();
            return Optional.of(new MemberJournals(journals, unresponsive, problems));
        }
    }

    /**
     * Reads all journal files in a directory. Blocks on the disk. A result without journals has a problem.
     *
     * @param isStopped whether the engine that wrote them is known not to run
     */
    public static MemberJournals read(final Path directory, final boolean isStopped) {
        final Map<Integer, Journal> journals = new TreeMap<>(Integer::compareUnsigned);
        final List<String> problems = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (final Path path : files) {
                final Matcher name = FILE_NAME.matcher(path.getFileName().toString());
                if (name.matches()) {
                    final int node = (int) Long.parseLong(name.group(1));
                    final JournalFile.Content content = new JournalFile(directory, node).read();
                    if (!content.journal().entries().isEmpty()) {
                        journals.put(node, isStopped ? content.journal().ofStoppedEngine() : content.journal());
                    }
                    if (!content.problem().isEmpty()) {
                        problems.add("Cannot read the journal " + path + ": " + content.problem() + '.');
                    }
                }
            }
        } catch (final IOException e) {
            return failed("Cannot look for a journal in " + directory + ": " + FileErrorFormatter.reason(e) + '.');
        }
        return journals.isEmpty() && problems.isEmpty()
                ? failed("There is no journal in " + directory + ": Gatun has not saved one there, or it was deleted.")
                : new MemberJournals(journals, List.of(), problems);
    }

    /** Returns a result without journals. */
    public static MemberJournals failed(final String problem) {
        return new MemberJournals(Map.of(), List.of(), List.of(problem));
    }
}
