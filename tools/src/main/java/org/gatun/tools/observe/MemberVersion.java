package org.gatun.tools.observe;

import java.util.Optional;
import org.gatun.client.CmapValue;
import org.gatun.engine.config.model.ConfigSummary;
import org.gatun.engine.service.HealthReport;
import org.gatun.engine.service.MemberReport;

/**
 * The version of Gatun on one member.
 *
 * @param running the version of its engine
 * @param installed the version that a restart would run, or {@code none} if the files have been removed
 */
public record MemberVersion(String running, String installed) {
    /** Returns a member's versions, or empty if it runs C corosync or has not replied. */
    public static Optional<MemberVersion> of(final EngineState state, final int nodeId) {
        final Optional<String> running = nodeId == state.localNodeId()
                ? text(state, HealthReport.VERSION)
                : text(state, MemberReport.HEALTH.key(nodeId))
                        .map(report -> HealthReport.parse(report).get(HealthReport.VERSION));
        final Optional<String> replacement = text(state, ConfigSummary.key(nodeId))
                .map(summary -> ConfigSummary.parse(summary).findings().get(ConfigSummary.Finding.INSTALLED));
        return running.filter(_ -> state.members().contains(nodeId))
                .map(version -> new MemberVersion(version, replacement.orElse(version)));
    }

    private static Optional<String> text(final EngineState state, final String key) {
        return Optional.ofNullable(state.statistics().get(key)).map(CmapValue::toString);
    }
}
