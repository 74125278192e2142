package org.gatun.tools.metrics;

import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * A group of statistics keys that share a prefix pattern. They differ only in their last component and in the node,
 * link or connection that they describe.
 */
enum StatisticsSection {
    RING("stats.srp.", "corosync_srp_"),
    GROUPS("stats.pg.", "corosync_pg_"),
    ENGINE("stats.engine.", "corosync_engine_"),
    KNET("stats.knet.handle.", "corosync_knet_"),
    LINK("stats.knet.node{node_id}.link{link}.", "corosync_knet_link_"),
    PEER("stats.engine.node{node_id}.", "corosync_engine_peer_"),
    LINK_QUALITY("stats.engine.node{node_id}.link{link}.", "corosync_engine_link_"),
    CONNECTIONS("stats.ipcs.global.", "corosync_ipcs_connections_"),
    /** Per-connection IPC statistics. Connections are short-lived, so the metrics are sums per service. */
    CONNECTION("stats.ipcs.service{service}.{pid}.{connection}.", "corosync_ipcs_"),
    PAUSE("stats.schedmiss.{number}.", "corosync_schedmiss_");

    private final String keys;
    private final String metrics;
    private final List<String> labels;
    private final Pattern pattern;

    StatisticsSection(final String keys, final String metrics) {
        this.keys = keys;
        this.metrics = metrics;
        final Matcher label = Pattern.compile("\\{(\\w+)}").matcher(keys.replace(".", "\\."));
        labels = label.results().map(found -> found.group(1)).toList();
        pattern = Pattern.compile(label.replaceAll("([^.]+)") + "([^.]+)");
    }

    /** A parsed key: its section, the values of the placeholders, and its last component. */
    record ParsedKey(StatisticsSection section, List<String> parts, String name) {}

    /** Returns the key prefix, with a placeholder in braces for each variable part. */
    String keys() {
        return keys;
    }

    /** Returns the prefix of the metric names. */
    String metrics() {
        return metrics;
    }

    /** Returns the placeholders that become metric labels. */
    List<String> metricLabels() {
        return this == CONNECTION ? labels.subList(0, 1) : labels;
    }

    /** Parses a key, or returns empty if it belongs to no section. */
    static Optional<ParsedKey> find(final String key) {
        for (final StatisticsSection section : values()) {
            final Matcher matcher = section.pattern.matcher(key);
            if (matcher.matches()) {
                final MatchResult found = matcher.toMatchResult();
                final int count = section.labels.size();
                return Optional.of(new ParsedKey(
                        section,
                        IntStream.rangeClosed(1, count).mapToObj(found::group).toList(),
                        found.group(count + 1)));
            }
        }
        return Optional.empty();
    }
}
