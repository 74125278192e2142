package org.gatun.engine.runtime.stats;

import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.gatun.engine.config.model.TotemParameters;
import org.gatun.engine.log.LogMarkers;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.log.RateLimiter;
import org.gatun.engine.runtime.journal.JournalRecorder;
import org.gatun.engine.totem.NodeIdConflict;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.srp.state.GatherReason;
import org.gatun.engine.totem.srp.state.RingEventListener;
import org.gatun.engine.totem.srp.state.RingState;
import org.slf4j.Logger;

/**
 * Logs ring events with the same messages as C corosync, and forwards them to the {@link JournalRecorder}.
 * Confined to the ring thread.
 */
public final class RingEventLogger implements RingEventListener {
    private static final Logger LOG = Loggers.get("TOTEM");

    private final JournalRecorder journal;
    private final Supplier<TotemParameters> parameters;
    private final Runnable onRingInstalled;
    private final Consumer<byte[]> onExitNotice;
    private final RateLimiter badFrameLimit = new RateLimiter();
    private long badFrames;

    /**
     * Creates the ring's logger.
     *
     * @param parameters supplies the current ring parameters
     * @param onRingInstalled called for each new membership, before it is logged
     * @param onExitNotice called with the hash of each valid exit notice
     */
    public RingEventLogger(
            final Supplier<TotemParameters> parameters,
            final JournalRecorder journal,
            final Runnable onRingInstalled,
            final Consumer<byte[]> onExitNotice) {
        this.onExitNotice = onExitNotice;
        this.parameters = parameters;
        this.journal = journal;
        this.onRingInstalled = onRingInstalled;
    }

    @Override
    public void ringIdLoaded(final RingId ringId) {
        LOG.debug("Created or loaded sequence id {} for this ring.", ringId);
    }

    @Override
    public void stateEntered(final RingState state, final GatherReason reason, final RingId ringId) {
        if (reason == null) {
            LOG.debug("entering {} state.", state);
        } else {
            journal.onGather(reason);
            LOG.debug("entering GATHER state from {}({}).", reason.ordinal(), reason.text());
        }
    }

    @Override
    public void membershipFormed(
            final RingId ringId,
            final int[] members,
            final int[] joined,
            final int[] left,
            final int[] failedToAnnounce) {
        onRingInstalled.run();
        journal.onRingFormed(ringId, members, joined, left, failedToAnnounce);
        LOG.atInfo()
                .addMarker(LogMarkers.NOTICE)
                .addKeyValue("id", "membership-changed")
                .addKeyValue("ring", ringId)
                .addKeyValue("joined", text(joined))
                .addKeyValue("left", text(left))
                .log(
                        "A new membership ({}) was formed. Members{}{}",
                        ringId,
                        joined.length == 0 ? "" : " joined: " + text(joined),
                        left.length == 0 ? "" : " left: " + text(left));
        if (failedToAnnounce.length > 0) {
            LOG.info(LogMarkers.NOTICE, "Failed to receive the leave message. failed: {}", text(failedToAnnounce));
        }
    }

    /** Formats node ids as a space-separated list. */
    private static String text(final int[] nodes) {
        return Arrays.stream(nodes).mapToObj(Integer::toUnsignedString).collect(Collectors.joining(" "));
    }

    @Override
    public void tokenWarning(final long sinceLastTokenMs, final int tokenTimeoutMs) {
        LOG.warn("Token has not been received in {} ms", sinceLastTokenMs);
    }

    @Override
    public void tokenLost(final RingState state) {
        if (state == RingState.OPERATIONAL) {
            LOG.info(
                    LogMarkers.NOTICE,
                    "A processor failed, forming new configuration: token timed out ({}ms), waiting {}ms for consensus.",
                    parameters.get().token(),
                    parameters.get().consensus());
        } else {
            LOG.debug("The token was lost in the {} state.", state);
        }
    }

    @Override
    public void pauseEnded(final long pauseMs) {
        journal.onPause(pauseMs);
    }

    @Override
    public void pauseDetected(final long pauseMs) {
        journal.onPause(pauseMs);
        LOG.warn("Process pause detected for {} ms, flushing membership messages.", pauseMs);
    }

    @Override
    public void failedToReceive() {
        LOG.error("FAILED TO RECEIVE");
    }

    @Override
    public void retransmitList(final int[] seqs, final int count) {
        if (LOG.isInfoEnabled()) {
            final StringBuilder text = new StringBuilder();
            for (int i = 0; i < count; i++) {
                text.append(Integer.toHexString(seqs[i])).append(' ');
            }
            LOG.info(LogMarkers.NOTICE, "Retransmit List: {}", text);
        }
    }

    @Override
    public void recoveryOriginates(final int messages) {
        LOG.debug("Originated {} messages in RECOVERY.", messages);
    }

    @Override
    public void memberExited(final int nodeId, final byte[] noticeHash) {
        onExitNotice.accept(noticeHash);
        journal.onMemberExited(nodeId);
        LOG.info(
                LogMarkers.NOTICE,
                "A processor failed, forming new configuration: received the exit notice of node {}.",
                Integer.toUnsignedString(nodeId));
    }

    @Override
    public void fencingDeadlineExpired() {
        LOG.warn(
                "No ring with a majority has formed within {} ms of the last token. Continuing alone to give up quorum.",
                parameters.get().token() + 2L * parameters.get().consensus());
    }

    @Override
    public void messagesContested() {
        LOG.warn("No quorum has acknowledged the last messages of the old ring. Clients get them without quorum.");
    }

    @Override
    public void linksMissing(final String pairs, final String clique) {
        journal.linksMissing(pairs);
        if (pairs.isEmpty()) {
            LOG.info(LogMarkers.NOTICE, "Full connectivity restored: no link between running nodes is down or lossy.");
        } else {
            LOG.warn(
                    "Partial connectivity: links between running nodes are down or lossy: {}. The best fully connected ring for this node is {}.",
                    pairs,
                    clique);
        }
    }

    @Override
    public void idConflict(final NodeIdConflict kind, final int nodeId) {
        journal.idConflict(kind, nodeId);
    }

    @Override
    public void duplicateNode(final int nodeId) {
        idConflict(NodeIdConflict.TWO_SENDERS, nodeId);
        LOG.warn(
                "Possible duplicate of node {}: its probes alternate between two senders",
                Integer.toUnsignedString(nodeId));
    }

    @Override
    public void badFrame(final int length) {
        badFrames++;
        if (badFrameLimit.permits(System.nanoTime())) {
            LOG.warn(
                    "Message received has bad magic number, version or type... ignoring. length={}, total={}",
                    length,
                    badFrames);
        }
    }
}
