package org.gatun.engine.runtime.stats;

import jdk.jfr.Category;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.FlightRecorder;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import jdk.jfr.Timespan;
import org.gatun.engine.totem.RingId;

/**
 * Emits ring events to Java Flight Recorder. The event classes are not loaded until JFR has been initialized.
 * Thread-safe.
 */
@SuppressWarnings("UnusedVariable") // JFR reads the fields of the events.
final class RingJfrEvents {
    private static final String CATEGORY = "Gatun";

    private RingJfrEvents() {}

    static void membershipChanged(
            final int nodeId, final RingId ring, final int[] members, final int[] joined, final int[] left) {
        if (FlightRecorder.isInitialized()) {
            new MembershipChanged(nodeId, ring, members, joined, left).commit();
        }
    }

    static void tokenLost(final int nodeId, final int timeoutMs) {
        if (FlightRecorder.isInitialized()) {
            new TokenLost(nodeId, timeoutMs).commit();
        }
    }

    static void messagesMissing(final int nodeId, final int count) {
        if (FlightRecorder.isInitialized()) {
            new MessagesMissing(nodeId, count).commit();
        }
    }

    static void enginePaused(final long ms, final String cause) {
        if (FlightRecorder.isInitialized()) {
            new EnginePaused(ms, cause).commit();
        }
    }

    @Name("org.gatun.MembershipChanged")
    @Label("Membership Changed")
    @Category(CATEGORY)
    @StackTrace(false)
    private static final class MembershipChanged extends Event {
        @Label("Node")
        private final long node;

        @Label("Ring")
        private final String ring;

        @Label("Members")
        private final String members;

        @Label("Joined")
        private final String joined;

        @Label("Left")
        private final String left;

        MembershipChanged(
                final int nodeId, final RingId ring, final int[] members, final int[] joined, final int[] left) {
            node = Integer.toUnsignedLong(nodeId);
            this.ring = ring.toString();
            this.members = RingEventLogger.text(members);
            this.joined = RingEventLogger.text(joined);
            this.left = RingEventLogger.text(left);
        }
    }

    @Name("org.gatun.TokenLost")
    @Label("Token Lost")
    @Description("The token timeout expired, so the node starts forming a new ring")
    @Category(CATEGORY)
    @StackTrace(false)
    private static final class TokenLost extends Event {
        @Label("Node")
        private final long node;

        @Label("Timeout")
        @Timespan(Timespan.MILLISECONDS)
        private final long timeout;

        TokenLost(final int nodeId, final int timeoutMs) {
            node = Integer.toUnsignedLong(nodeId);
            timeout = timeoutMs;
        }
    }

    @Name("org.gatun.MessagesMissing")
    @Label("Messages Missing")
    @Description("The token carried retransmit requests")
    @Category(CATEGORY)
    @StackTrace(false)
    private static final class MessagesMissing extends Event {
        @Label("Node")
        private final long node;

        @Label("Count")
        private final int count;

        MessagesMissing(final int nodeId, final int count) {
            node = Integer.toUnsignedLong(nodeId);
            this.count = count;
        }
    }

    @Name("org.gatun.EnginePaused")
    @Label("Engine Paused")
    @Description("The engine was not scheduled for most of a token timeout")
    @Category(CATEGORY)
    @StackTrace(false)
    private static final class EnginePaused extends Event {
        @Label("Length")
        @Timespan(Timespan.MILLISECONDS)
        private final long length;

        @Label("Cause")
        private final String cause;

        EnginePaused(final long ms, final String cause) {
            length = ms;
            this.cause = cause;
        }
    }
}
