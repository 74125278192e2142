package org.gatun.engine.runtime.stats;

import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.runtime.loop.DutyCycleTracker;
import org.gatun.engine.service.HealthReport;
import org.gatun.engine.service.stats.StatisticsMap;
import org.gatun.engine.totem.pg.GroupLayer;
import org.gatun.engine.totem.srp.state.RingCounters;
import org.gatun.engine.totem.srp.stats.LatencyHistogram;
import org.gatun.engine.transport.RejectedSources;
import org.gatun.engine.transport.RingTransport;

/**
 * Publishes the counters of the ring, the group layer and the event loop under {@code stats.}. Values are read on
 * demand.
 */
public record EngineStatistics(StatisticsMap map) {

    /**
     * Registers all statistics.
     *
     * @param deliveries the delivery times
     */
    public void register(
            final RingCounters ring,
            final GroupLayer groups,
            final LatencyHistogram deliveries,
            final RingTransport transport,
            final FormationMonitor formation,
            final DutyCycleTracker cycles) {
        addRing(ring);
        u32("stats.srp.continuous_sendmsg_failures", transport::continuousSendFailures);
        map.add("stats.srp.firewall_enabled_or_nic_failure", () -> ConfigValue.ofU8(formation.fault() == null ? 0 : 1));
        u32("stats.pg.msg_reserved", groups::reserved);
        u32("stats.pg.msg_queue_avail", groups::available);
        u64("stats.engine.rx_dropped", transport::rxDropped);
        map.add(RejectedSources.KEY, () -> ConfigValue.ofString(transport.rejectedSources(System.nanoTime())));
        map.add("stats.engine.address_change_obstacle", () -> ConfigValue.ofString(transport.addressChangeObstacle()));
        map.add(
                "stats.engine.pending_address_changes",
                () -> ConfigValue.ofString(transport.pendingAddressChanges(_ -> true)));
        map.add("stats.engine.send_failures", () -> ConfigValue.ofString(transport.sendFailures()));
        u64("stats.engine.tx_dropped", transport::txDropped);
        map.add(
                "stats.engine.cycle_time",
                () -> ConfigValue.ofString(cycles.histogram().toString()));
        map.add("stats.engine.token_rotations", () -> ConfigValue.ofString(ring.tokenRotations.toString()));
        u64("stats.engine.median_rotation_us", () -> ring.rotationTime.medianNs() / 1000);
        map.add("stats.engine.deliveries", () -> ConfigValue.ofString(deliveries.toString()));
        u64("stats.engine.max_cycle_time_us", cycles::maxCycleTimeUs);
        u64(HealthReport.LONGEST_GAP, ring.tokenGaps::longestMs);
        u64(HealthReport.LONGEST_STALL, ring.tokenGaps::longestStallMs);
        u64(HealthReport.OBSERVED, ring.tokenGaps::observedMs);
        map.add(HealthReport.MISSED, () -> ConfigValue.ofString(ring.missed.report()));
        u64("stats.engine.slow_cycles", cycles::slowCycles);
        u64("stats.engine.token_early_retransmits", () -> ring.tokenEarlyRetx);
        u64("stats.engine.unicasts_dropped", () -> ring.unicastsDropped);
        u64("stats.engine.reserved_frames", () -> ring.reservedFrames);
        u64("stats.engine.skip_frames", () -> ring.skipFrames);
        u64("stats.engine.reservation_requests", () -> ring.reservationRequests);
        map.onClear("totem", () -> {
            deliveries.clear();
            ring.clear();
            cycles.clear();
        });
    }

    private void addRing(final RingCounters c) {
        u64("stats.srp.orf_token_tx", () -> c.orfTokenTx);
        u64("stats.srp.orf_token_rx", () -> c.orfTokenRx);
        u64("stats.srp.memb_merge_detect_tx", () -> c.membMergeDetectTx);
        u64("stats.srp.memb_merge_detect_rx", () -> c.membMergeDetectRx);
        u64("stats.srp.memb_join_tx", () -> c.membJoinTx);
        u64("stats.srp.memb_join_rx", () -> c.membJoinRx);
        u64("stats.srp.mcast_tx", () -> c.mcastTx);
        u64("stats.srp.mcast_retx", () -> c.mcastRetx);
        u64("stats.srp.mcast_rx", () -> c.mcastRx);
        u64("stats.srp.memb_commit_token_tx", () -> c.membCommitTokenTx);
        u64("stats.srp.memb_commit_token_rx", () -> c.membCommitTokenRx);
        u64("stats.srp.token_hold_cancel_tx", () -> c.tokenHoldCancelTx);
        u64("stats.srp.token_hold_cancel_rx", () -> c.tokenHoldCancelRx);
        u64("stats.srp.operational_entered", () -> c.operationalEntered);
        u64("stats.srp.operational_token_lost", () -> c.operationalTokenLost);
        u64("stats.srp.gather_entered", () -> c.gatherEntered);
        u64("stats.srp.gather_token_lost", () -> c.gatherTokenLost);
        u64("stats.srp.commit_entered", () -> c.commitEntered);
        u64("stats.srp.commit_token_lost", () -> c.commitTokenLost);
        u64("stats.srp.recovery_entered", () -> c.recoveryEntered);
        u64("stats.srp.recovery_token_lost", () -> c.recoveryTokenLost);
        u64("stats.srp.consensus_timeouts", () -> c.consensusTimeouts);
        u64("stats.srp.rx_msg_dropped", () -> c.rxMsgDropped);
        u64(
                "stats.srp.time_since_token_last_received",
                () -> c.lastTokenRxNs == 0 ? 0 : (System.nanoTime() - c.lastTokenRxNs) / 1_000_000);
        u32("stats.srp.continuous_gather", () -> c.continuousGather);
        u32("stats.srp.mtt_rx_token", c::meanTokenIntervalMs);
        u32("stats.srp.avg_token_workload", c::meanTokenWorkloadMs);
        u32("stats.srp.avg_backlog_calc", c::meanBacklog);
    }

    private void u64(final String key, final LongSupplier statistic) {
        map.add(key, () -> ConfigValue.ofU64(statistic.getAsLong()));
    }

    private void u32(final String key, final IntSupplier statistic) {
        map.add(key, () -> ConfigValue.ofU32(statistic.getAsInt()));
    }
}
