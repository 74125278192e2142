package org.gatun.tools.check;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.LongStream;
import org.gatun.client.Cmap;
import org.gatun.client.CmapMap;
import org.gatun.client.CmapValue;
import org.gatun.client.CsException;
import org.gatun.engine.config.model.ConfigSummary;
import org.gatun.engine.journal.JournalEntry;
import org.gatun.engine.journal.JournalEntry.Formed;
import org.gatun.engine.journal.JournalEntry.Stall;
import org.gatun.engine.service.HealthReport;
import org.gatun.engine.service.MemberReport;
import org.gatun.engine.totem.srp.stats.TokenGapTimer;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.tools.observe.EngineState;
import org.gatun.tools.observe.MemberReports;

/**
 * The {@link TokenGapTimer} of all Gatun members together. A pause of a C member shows in them too, because it delays the token
 * everywhere. Immutable.
 *
 * @param longestMs the longest gap that any member has seen
 * @param longestStallMs the longest one in which the token was overdue
 * @param observedMs the shortest time for which a member has measured
 */
public record SurvivedGaps(long longestMs, long longestStallMs, long observedMs) {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** Queries the members. All values are 0 if the local engine is C corosync. */
    public static SurvivedGaps collect(final IpcEndpoint endpoint, final EngineState engine) throws CsException {
        final Set<Integer> gatun = new HashSet<>(engine.members());
        gatun.removeIf(id -> !engine.statistics().containsKey(ConfigSummary.key(id)));
        try (Cmap config = Cmap.open(endpoint, CmapMap.ICMAP);
                Cmap statistics = Cmap.open(endpoint, CmapMap.STATS)) {
            final Map<Integer, CmapValue> reports =
                    MemberReports.collect(config, statistics, MemberReport.HEALTH, gatun, TIMEOUT);
            return of(gatun.stream()
                    .map(id -> Objects.toString(reports.get(id), ""))
                    .toList());
        }
    }

    /**
     * Returns the longest stop without a change of members in journals, which outlast restarts. Its cause may have been
     * repaired since, so it should only keep a timeout from being lowered.
     */
    public static long recordedStallMs(final List<JournalEntry> entries) {
        return entries.stream()
                .filter(entry -> entry instanceof Stall
                        || (entry instanceof Formed
                                && entry.membership().left().isEmpty()
                                && !entry.membership().hasJoined()))
                .mapToLong(entry -> entry.interruption().stoppedMs())
                .max()
                .orElse(0);
    }

    /** Combines health reports. A member without a valid one has observed nothing. */
    static SurvivedGaps of(final List<String> reports) {
        return new SurvivedGaps(
                values(reports, HealthReport.LONGEST_GAP).max().orElse(0),
                values(reports, HealthReport.LONGEST_STALL).max().orElse(0),
                values(reports, HealthReport.OBSERVED).min().orElse(0));
    }

    private static LongStream values(final List<String> reports, final String key) {
        return reports.stream()
                .map(report -> HealthReport.parse(report).getOrDefault(key, ""))
                .mapToLong(text -> text.matches("\\d{1,15}") ? Long.parseLong(text) : 0);
    }
}
