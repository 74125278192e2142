package org.gatun.tools.demo;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Locale;
import org.HdrHistogram.Histogram;
import org.gatun.Gatun;
import org.gatun.Group;
import org.gatun.GroupListener;
import org.gatun.Member;
import org.gatun.tools.cli.ToolFailure;

/**
 * Measures the latency of 64-byte messages, one at a time: from send to self-delivery, and for a round trip through
 * another node. A message's first byte is its kind. Not thread-safe.
 */
final class LatencyProbe {
    private static final String GROUP = "gatun-demo-latency";
    private static final int BYTES = 64;
    private static final byte PLAIN = 1;
    private static final byte REQUEST = 2;
    private static final byte REPLY = 3;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final Gatun sender;
    private final Group group;
    private boolean isDelivered;

    private LatencyProbe(final Gatun sender) {
        this.sender = sender;
        group = sender.join(GROUP, (from, message) -> isDelivered |= message.get(0) != REQUEST);
    }

    /** Runs a warm-up and both measurements, each for the given time, and returns the results as a table. */
    static String measure(final DemoNode from, final DemoNode replying, final double seconds) {
        try (Gatun replier = replying.client().connect();
                Gatun sender = from.client().pollByCaller().connect()) {
            replier.join(GROUP, new Replier());
            final LatencyProbe probe = new LatencyProbe(sender);
            probe.run(REQUEST, seconds);
            return "latency of 64-byte messages, us           count      min      p50      p90      p99    p99.9       max\n"
                    + row("self-delivery on node " + from.id(), probe.run(PLAIN, seconds))
                    + row("node " + from.id() + " to node " + replying.id() + " and back", probe.run(REQUEST, seconds));
        }
    }

    private Histogram run(final byte kind, final double seconds) {
        final Histogram histogram = new Histogram(3);
        final ByteBuffer message = ByteBuffer.allocate(BYTES).put(0, kind);
        final long startNs = System.nanoTime();
        while (DemoConsole.seconds(startNs) < seconds) {
            final long sentNs = System.nanoTime();
            isDelivered = false;
            group.send(message);
            while (!isDelivered) {
                if (sender.poll(TIMEOUT) == 0 && DemoConsole.seconds(sentNs) >= TIMEOUT.toSeconds()) {
                    throw new ToolFailure("a message was not delivered within " + TIMEOUT.toSeconds() + " s");
                }
            }
            histogram.recordValue(System.nanoTime() - sentNs);
        }
        return histogram;
    }

    private static String row(final String name, final Histogram h) {
        return String.format(
                Locale.ROOT,
                "%-38s %8d %8.1f %8.1f %8.1f %8.1f %8.1f %9.1f%n",
                name,
                h.getTotalCount(),
                h.getMinValue() / 1e3,
                h.getValueAtPercentile(50) / 1e3,
                h.getValueAtPercentile(90) / 1e3,
                h.getValueAtPercentile(99) / 1e3,
                h.getValueAtPercentile(99.9) / 1e3,
                h.getMaxValue() / 1e3);
    }

    private static final class Replier implements GroupListener {
        private Group group;

        @Override
        public void onJoin(final Group joined) {
            group = joined;
        }

        @Override
        public void onMessage(final Member from, final ByteBuffer message) {
            if (message.get(0) == REQUEST) {
                group.send(message.put(0, REPLY));
            }
        }
    }
}
