package org.gatun.engine.service.cmap;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.gatun.engine.config.model.ConfigSummary;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.service.ServiceContext;
import org.gatun.engine.service.ServiceTimers;
import org.slf4j.Logger;

/**
 * Logs a warning if a member has other timeouts than this node, once for each difference. A program that embeds its engine has no
 * {@code gatun status} to show that. C nodes do not report theirs. Confined to the ring thread.
 */
final class TimeoutComparison {
    private static final Logger LOGGER = Loggers.get("CMAP");
    /** A reload reaches the nodes at different times. */
    private static final long SETTLE_NS = 2_000_000_000L;

    private final int localNodeId;
    private final ServiceTimers.Timer timer;
    /** The timeouts of each member, as text. */
    private final Map<Integer, String> timeouts = new TreeMap<>();

    private List<String> logged = List.of();

    TimeoutComparison(final ServiceContext context) {
        localNodeId = context.localNodeId();
        timer = context.timers().create(this::compare);
    }

    /** Forgets the members. Those of the new ring report again. */
    void onNewRing() {
        timeouts.clear();
    }

    void onSummary(final int nodeId, final ConfigSummary summary) {
        final Map<String, String> settings = summary.settings();
        if (settings.containsKey("totem.token")) {
            timeouts.put(
                    nodeId, "token=" + settings.get("totem.token") + " consensus=" + settings.get("totem.consensus"));
        }
        if (!logged.isEmpty() || !timeouts.values().stream().allMatch(text -> text.equals(timeouts.get(nodeId)))) {
            timer.start(SETTLE_NS);
        }
    }

    private void compare() {
        final String own = timeouts.get(localNodeId);
        final List<String> others = timeouts.entrySet().stream()
                .filter(member -> own != null && !member.getValue().equals(own))
                .map(member -> "node " + Integer.toUnsignedString(member.getKey()) + " has " + member.getValue())
                .toList();
        if (!others.isEmpty() && !others.equals(logged)) {
            LOGGER.warn(
                    "The timeouts of this node differ from its ring's: it has {}, but {}",
                    own,
                    String.join(", ", others));
        }
        logged = others;
    }
}
