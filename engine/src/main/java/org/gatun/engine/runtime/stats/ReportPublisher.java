package org.gatun.engine.runtime.stats;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.service.MemberReport;
import org.gatun.engine.service.stats.StatisticsMap;
import org.gatun.engine.totem.srp.unicast.ReportExchange;
import org.gatun.engine.worker.Agent;

/**
 * Publishes one of this node's reports as a statistics key and, for ten seconds after a client has set
 * {@link MemberReport#requestKey}, those of the other members. Confined to the ring thread.
 */
public final class ReportPublisher implements Agent, ReportExchange.Listener {
    private static final long RETENTION_NS = 10_000_000_000L;

    private final MemberReport kind;
    private final StatisticsMap statistics;
    private final Supplier<String> local;
    private final Runnable wake;
    private final Map<Integer, byte[]> received = new HashMap<>();
    /** The members whose reports are received or published, and when each will send a new one at the latest. */
    private final Map<Integer, Long> validUntilNs = new HashMap<>();

    private boolean active;
    private long expiryNs;

    /**
     * Creates the publisher and publishes the local report.
     *
     * @param local returns this node's report in ASCII
     * @param wake makes the event loop call {@link #doWork}
     */
    public ReportPublisher(
            final MemberReport kind,
            final int nodeId,
            final StatisticsMap statistics,
            final Supplier<String> local,
            final Runnable wake) {
        this.kind = kind;
        this.statistics = statistics;
        this.local = local;
        this.wake = wake;
        statistics.add(kind.key(nodeId), () -> ConfigValue.ofString(local.get()));
    }

    /**
     * Runs {@code request} whenever a client sets {@link MemberReport#requestKey}. The value 1 starts a query, which
     * discards the reports that their senders will replace. Other values repeat the request.
     */
    public void track(final ConfigMap config, final Runnable request) {
        config.commandKey(kind.requestKey());
        config.track(kind.requestKey(), ConfigMap.TRACK_ADD, (key, event, newValue, oldValue) -> {
            if (ConfigValue.ofU8(1).equals(newValue)) {
                removeOutdated(System.nanoTime());
            }
            config.delete(kind.requestKey());
            retainUntil(System.nanoTime() + RETENTION_NS);
            active = true;
            request.run();
        });
    }

    @Override
    public byte[] localReport() {
        return local.get().getBytes(StandardCharsets.US_ASCII);
    }

    @Override
    public void onReport(final int nodeId, final byte[] report, final long validNs) {
        if (active) {
            validUntilNs.put(nodeId, System.nanoTime() + validNs);
            retainUntil(validUntilNs.get(nodeId));
            received.put(nodeId, report);
            wake.run();
        }
    }

    @Override
    public int doWork(final long nowNs) {
        if (active && nowNs - expiryNs >= 0) {
            active = false;
            removeOutdated(nowNs);
        }
        if (!active || received.isEmpty()) {
            return 0;
        }
        received.forEach(this::publish);
        received.clear();
        return 1;
    }

    @Override
    public long nextDeadlineNs(final long nowNs) {
        return !active ? nowNs + MAX_SLEEP_NS : received.isEmpty() ? expiryNs : nowNs;
    }

    private void publish(final int nodeId, final byte[] text) {
        for (int i = 0; i < text.length; i++) {
            // A replacement character would make the value longer than cmap allows.
            text[i] = text[i] >= ' ' ? text[i] : (byte) '?';
        }
        final ConfigValue value = ConfigValue.ofString(new String(text, StandardCharsets.US_ASCII));

        statistics.addUntracked(kind.key(nodeId), () -> value);
    }

    private void retainUntil(final long ns) {
        expiryNs = active && expiryNs - ns > 0 ? expiryNs : ns;
    }

    private void removeOutdated(final long nowNs) {
        for (final int nodeId : List.copyOf(validUntilNs.keySet())) {
            if (nowNs - validUntilNs.get(nodeId) >= 0) {
                validUntilNs.remove(nodeId);
                received.remove(nodeId);
                statistics.removeUntracked(kind.key(nodeId));
            }
        }
    }
}
