package org.gatun.engine.transport;

import java.util.List;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import org.gatun.engine.config.model.KnetLink;

/**
 * What a node reports to the other members about one of its knet links. The figures of a degraded link are those of the
 * measurement that found it degraded.
 *
 * @param nodeId the node at the other end
 * @param rttUs the round-trip time in microseconds, or {@link #NONE} if the link is down
 * @param lossPercent the share of recent pings without a reply, or {@link #NONE} if the link is down or uses libknet
 * @param lostBytes the length of the packets that a degraded link loses on their way to the other end, if full pings have shown
 *     that; otherwise 0
 */
public record LinkReport(int nodeId, int number, State state, long rttUs, long lossPercent, long lostBytes) {
    /** The value of a figure that was not measured. */
    public static final long NONE = -1;

    private static final Pattern TEXT =
            Pattern.compile("\\b(\\d{1,5}):([0-7]):(UP|DEGRADED|DOWN):(-1|\\d{1,10}):(-1|\\d{1,3})(?::(\\d{1,5}))?\\b");

    /** The states of a link, the best first. */
    public enum State {
        UP,
        DEGRADED,
        DOWN
    }

    /** Creates the report of a link that is not known to lose long packets. */
    public LinkReport(final int nodeId, final int number, final State state, final long rttUs, final long lossPercent) {
        this(nodeId, number, state, rttUs, lossPercent, 0);
    }

    /**
     * Reads a link's statistics, which the function returns by name.
     *
     * @param isRated whether the link has quality statistics. If not, only those of libknet are read
     */
    public static LinkReport of(final KnetLink link, final boolean isRated, final ToLongFunction<String> statistics) {
        if (statistics.applyAsLong("connected") == 0) {
            return new LinkReport(link.nodeId(), link.link(), State.DOWN, NONE, NONE);
        }
        if (isRated && statistics.applyAsLong("degraded") != 0) {
            final LinkDegradation finding = LinkDegradation.of(statistics);
            final long loss = Math.ceilDiv(100 * finding.unanswered(), Math.max(1, finding.pings()));
            final boolean isOutbound = finding.unanswered() > 2 * finding.lostInbound();
            final boolean passesShortPackets = 2 * statistics.applyAsLong("loss_percent") < loss;
            final boolean isLengthToBlame =
                    isOutbound && passesShortPackets && statistics.applyAsLong("degraded_scattered") != 0;
            return new LinkReport(
                    link.nodeId(),
                    link.link(),
                    State.DEGRADED,
                    finding.rttUs(),
                    loss,
                    isLengthToBlame ? finding.packetBytes() : 0);
        }
        return new LinkReport(
                link.nodeId(),
                link.link(),
                State.UP,
                statistics.applyAsLong(isRated ? "smoothed_rtt_us" : "latency_ave"),
                isRated ? statistics.applyAsLong("loss_percent") : NONE);
    }

    /** Parses a list of reports from another node, and skips whatever is invalid. */
    public static List<LinkReport> parseAll(final String text) {
        return TEXT.matcher(text)
                .results()
                .map(found -> new LinkReport(
                        Integer.parseInt(found.group(1)),
                        Integer.parseInt(found.group(2)),
                        State.valueOf(found.group(3)),
                        Long.parseLong(found.group(4)),
                        Long.parseLong(found.group(5)),
                        found.group(6) == null ? 0 : Long.parseLong(found.group(6))))
                .toList();
    }

    @Override
    public String toString() {
        return nodeId + ":" + number + ':' + state + ':' + rttUs + ':' + lossPercent
                + (lostBytes == 0 ? "" : ":" + lostBytes);
    }
}
