package org.gatun.engine.totem.srp.state;

import org.gatun.engine.totem.srp.stats.LatencyHistogram;
import org.gatun.engine.totem.srp.stats.MissedMessages;
import org.gatun.engine.totem.srp.stats.RingStallTimer;
import org.gatun.engine.totem.srp.stats.TokenGapTimer;

/**
 * The counters behind {@code stats.srp.*}. Confined to the ring thread.
 */
public final class RingCounters {
    /** The token visits that the averages cover, as in C corosync. */
    private static final int TOKENS = 100;

    /** Only the first token of each ring, as in C corosync. */
    public long orfTokenTx;

    public long orfTokenRx;
    public long membMergeDetectTx;
    public long membMergeDetectRx;
    public long membJoinTx;
    public long membJoinRx;
    public long mcastTx;
    public long mcastRetx;
    public long mcastRx;
    public long membCommitTokenTx;
    public long membCommitTokenRx;
    public long tokenHoldCancelTx;
    public long tokenHoldCancelRx;
    /** Tokens retransmitted by the {@link LossRecoveryTimer}. C corosync has no such counter. */
    public long tokenEarlyRetx;
    /** Frames sent with a reserved sequence number, without the token. C corosync has no such counter. */
    public long reservedFrames;
    /** Frames sent to give up reserved sequence numbers. C corosync has no such counter. */
    public long skipFrames;
    /** Requests for a reservation that this node has sent. C corosync has no such counter. */
    public long reservationRequests;
    /** Datagrams and reports that flow control has dropped. C corosync has no such counter. */
    public long unicastsDropped;

    public long operationalEntered;
    public long operationalTokenLost;
    public long gatherEntered;
    public long gatherTokenLost;
    public long commitEntered;
    public long commitTokenLost;
    public long recoveryEntered;
    public long recoveryTokenLost;
    public long consensusTimeouts;
    public long rxMsgDropped;
    public int continuousGather;
    /** Clock value of the last token received, in nanoseconds; 0 before the first. */
    public long lastTokenRxNs;
    /** Histogram of token rotation times, including intervals that span a membership change. */
    public final LatencyHistogram tokenRotations = new LatencyHistogram();
    /** The ring's only estimate of the rotation time, which excludes token holds. */
    public final RoundTripEstimator rotationTime = new RoundTripEstimator();
    /** The survived gaps between tokens, which {@link #clear} keeps. */
    public final TokenGapTimer tokenGaps = new TokenGapTimer();
    /** The stalls for the journal, which {@link #clear} keeps. */
    public final RingStallTimer stalls = new RingStallTimer();

    /** The lasting losses for the health report, which {@link #clear} keeps. */
    public final MissedMessages missed = new MissedMessages();

    private final long[] rxNs = new long[TOKENS];
    private final long[] workloadNs = new long[TOKENS];
    private final int[] backlogs = new int[TOKENS];
    private int latest = -1;
    private int recorded;
    private boolean isVisitInCycle;

    public void tokenReceived(final long nowNs, final int backlog) {
        latest = latest + 1 == TOKENS ? 0 : latest + 1;
        rxNs[latest] = nowNs;
        workloadNs[latest] = 0;
        isVisitInCycle = true;
        backlogs[latest] = backlog;
        if (lastTokenRxNs != 0) {
            tokenRotations.add(nowNs - lastTokenRxNs);
        }
        lastTokenRxNs = nowNs;
        recorded = Math.min(recorded + 1, TOKENS);
    }

    /** Records the duration of a duty cycle as the workload of the last token that it has received, if any. */
    public void onCycleEnd(final long lengthNs) {
        if (isVisitInCycle) {
            isVisitInCycle = false;
            workloadNs[latest] = lengthNs;
        }
    }

    /** Returns the mean interval between the last 100 received tokens, in milliseconds ({@code mtt_rx_token}). */
    public int meanTokenIntervalMs() {
        if (recorded < 2) {
            return 0;
        }
        final int oldest = (latest - recorded + 1 + TOKENS) % TOKENS;
        return (int) ((rxNs[latest] - rxNs[oldest]) / (recorded - 1) / 1_000_000);
    }

    /** Returns the mean duration of the duty cycles with a token visit, in milliseconds ({@code avg_token_workload}). */
    public int meanTokenWorkloadMs() {
        long sum = 0;
        for (int i = 0; i < recorded; i++) {
            sum += workloadNs[i];
        }
        return recorded == 0 ? 0 : (int) (sum / recorded / 1_000_000);
    }

    /** Returns the mean backlog over the last 100 tokens, in messages ({@code avg_backlog_calc}). */
    public int meanBacklog() {
        long sum = 0;
        for (int i = 0; i < recorded; i++) {
            sum += backlogs[i];
        }
        return recorded == 0 ? 0 : (int) (sum / recorded);
    }

    /** Sets all counters to zero, as {@code stats.clear.totem} does. */
    public void clear() {
        orfTokenTx = orfTokenRx = membMergeDetectTx = membMergeDetectRx = membJoinTx = membJoinRx = 0;
        mcastTx =
                mcastRetx = mcastRx = membCommitTokenTx = membCommitTokenRx = tokenHoldCancelTx = tokenHoldCancelRx = 0;
        operationalEntered =
                operationalTokenLost = gatherEntered = gatherTokenLost = commitEntered = commitTokenLost = 0;
        recoveryEntered = recoveryTokenLost = consensusTimeouts = rxMsgDropped = 0;
        tokenEarlyRetx = reservedFrames = skipFrames = reservationRequests = unicastsDropped = 0;
        continuousGather = 0;
        tokenRotations.clear();
    }
}
