package org.gatun.bench.jgroups;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.ProcessSyscalls;
import org.jgroups.BytesMessage;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.Receiver;
import org.jgroups.View;

/**
 * A JGroups node that uses the bundled total-order stack (SEQUENCER) and runs the same workloads as {@code cpgload.c}.
 *
 * <p>The arguments are the number of nodes and, for the echoing node, {@code echo}. It prints {@code ready} once all
 * nodes have joined. Each input line then specifies a workload, {@code own|trip|open|rate SIZE WARM SECONDS PAUSE},
 * with the pause in microseconds, and produces one line of NAME=VALUE pairs. It exits at end of input.
 */
public final class JGroupsMember implements Receiver {
    private static final String STACK = "sequencer.xml";
    private static final String CLUSTER = "gatun-bench";
    private static final byte OWN = 1;
    private static final byte REQUEST = 2;
    private static final byte REPLY = 3;
    /** A measured open-loop message, whose index is its scheduled send time. */
    private static final byte DUE = 4;

    private static final int PR_SET_TIMERSLACK = 29;
    private static final double NS_PER_S = 1e9;
    private static final long STALL_NS = 10_000_000_000L;

    private final JChannel channel;
    private final CountDownLatch complete = new CountDownLatch(1);
    private final int nodes;
    private final boolean echoes;
    private final Thread sender = Thread.currentThread();
    private final ExecutorService replyExecutor = Executors.newSingleThreadExecutor();
    /** The latencies of the current workload. */
    private final Histogram samples = new Histogram(3);
    /** The number of this node's own messages that have been delivered. */
    private volatile long delivered;

    /** The index of this node's last delivered message. */
    private volatile long lastOwn;
    /** The index of the last delivered reply. */
    private volatile long lastReply;

    private JGroupsMember(final int nodes, final boolean echoes) throws Exception {
        this.nodes = nodes;
        this.echoes = echoes;
        channel = new JChannel(STACK);
        channel.setReceiver(this);
        channel.connect(CLUSTER);
    }

    /** Runs the node; the class comment describes the arguments. */
    public static void main(final String[] args) throws Exception {
        final PrintStream out = System.out;
        // JGroups also writes to standard output.
        System.setOut(System.err);
        final JGroupsMember member = new JGroupsMember(Integer.parseInt(args[0]), args.length > 1);
        member.complete.await();
        out.println("ready");
        member.serve(out, new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII)));
        System.exit(0);
    }

    @Override
    public void viewAccepted(final View view) {
        if (view.size() == nodes) {
            complete.countDown();
        }
    }

    @Override
    @SuppressWarnings("NonAtomicVolatileUpdate") // JGroups delivers one sender's messages on one thread at a time.
    public void receive(final Message message) {
        final ByteBuffer mark = ByteBuffer.wrap(message.getArray(), message.getOffset(), message.getLength());
        final byte kind = mark.get();
        final long index = mark.getLong();
        if (channel.getAddress().equals(message.getSrc())) {
            if (kind == DUE) {
                samples.recordValue(System.nanoTime() - index);
            }
            delivered++;
            lastOwn = kind == OWN || kind == DUE ? index : lastOwn;
            LockSupport.unpark(sender);
        } else if (kind == REPLY) {
            lastReply = index;
            LockSupport.unpark(sender);
        } else if (kind == REQUEST && echoes) {
            // Reply on another thread: a send may block until the delivery thread makes progress.
            replyExecutor.execute(() -> send(REPLY, index, message.getLength()));
        }
    }

    private void serve(final PrintStream out, final BufferedReader loads) throws IOException {
        for (String line = loads.readLine(); line != null; line = loads.readLine()) {
            final String[] words = line.split(" ");
            final int size = Integer.parseInt(words[1]);
            final long startNs = System.nanoTime() + (long) (Double.parseDouble(words[2]) * NS_PER_S);
            final long endNs = startNs + (long) (Double.parseDouble(words[3]) * NS_PER_S);
            final long pauseNs = TimeUnit.MICROSECONDS.toNanos(Long.parseLong(words[4]));
            samples.reset();
            out.println(
                    switch (words[0]) {
                        case "own" -> latency(OWN, size, startNs, endNs, pauseNs);
                        case "trip" -> latency(REQUEST, size, startNs, endNs, pauseNs);
                        case "open" -> openLoop(size, startNs, endNs, pauseNs);
                        default -> rate(size, startNs, endNs);
                    });
        }
    }

    private void send(final byte kind, final long index, final int size) {
        final byte[] bytes = new byte[size];
        ByteBuffer.wrap(bytes).put(kind).putLong(index);
        try {
            channel.send(new BytesMessage(null, bytes));
        } catch (final Exception e) {
            throw new IllegalStateException("JGroups failed to send", e);
        }
    }

    private String latency(final byte kind, final int size, final long startNs, final long endNs, final long pauseNs) {
        long index = System.nanoTime();
        long fromNs;
        do {
            sleepUntil(System.nanoTime() + pauseNs);
            index++;
            fromNs = System.nanoTime();
            send(kind, index, size);
            final boolean arrived = awaitDelivery(kind, index, fromNs);
            if (fromNs - startNs >= 0 || !arrived) {
                samples.recordValue(System.nanoTime() - fromNs);
            }
        } while (System.nanoTime() - endNs < 0);
        return percentiles();
    }

    private String openLoop(final int size, final long startNs, final long endNs, final long intervalNs) {
        // The default timer slack would delay wake-ups by up to 50 us.
        Errno.check("prctl", ProcessSyscalls.prctl(PR_SET_TIMERSLACK, 1, 0, 0, 0));
        long dueNs = System.nanoTime();
        for (; dueNs - endNs < 0; dueNs += intervalNs) {
            sleepUntil(dueNs);
            send(dueNs - startNs < 0 ? OWN : DUE, dueNs, size);
        }
        final long lastNs = dueNs - intervalNs;
        if (!awaitDelivery(OWN, lastNs, System.nanoTime())) {
            samples.recordValue(System.nanoTime() - lastNs);
        }
        return percentiles();
    }

    /** Sleeps until the deadline, parking again after each wake-up caused by a delivery. */
    private static void sleepUntil(final long deadlineNs) {
        for (long leftNs = deadlineNs - System.nanoTime(); leftNs > 0; leftNs = deadlineNs - System.nanoTime()) {
            LockSupport.parkNanos(leftNs);
        }
    }

    private String percentiles() {
        return "p50=" + samples.getValueAtPercentile(50) + " p90=" + samples.getValueAtPercentile(90) + " p99="
                + samples.getValueAtPercentile(99)
                + " p99.9=" + samples.getValueAtPercentile(99.9) + " max=" + samples.getMaxValue();
    }

    /**
     * Waits for a message to be delivered.
     *
     * @return false if it was not delivered within ten seconds
     */
    private boolean awaitDelivery(final byte kind, final long index, final long fromNs) {
        while ((kind == OWN ? lastOwn : lastReply) != index) {
            final long leftNs = fromNs + STALL_NS - System.nanoTime();
            if (leftNs <= 0) {
                return false;
            }
            LockSupport.parkNanos(leftNs);
        }
        return true;
    }

    /**
     * Measures throughput. Flow control throttles the sender but lets receivers lag, so the measurement ends when
     * another node, if there is one, has replied to the last message.
     */
    private String rate(final int size, final long startNs, final long endNs) {
        long countedFrom = -1;
        long sinceNs = startNs;
        long nowNs = System.nanoTime();
        for (long index = 0; nowNs - endNs < 0; index++, nowNs = System.nanoTime()) {
            send((byte) 0, index, size);
            if (countedFrom < 0 && nowNs - startNs >= 0) {
                countedFrom = delivered;
                sinceNs = nowNs;
            }
        }
        final byte last = nodes == 1 ? OWN : REQUEST;
        send(last, nowNs, size);
        awaitDelivery(last, nowNs, nowNs);
        nowNs = System.nanoTime();
        return "rate=" + (delivered - countedFrom) * NS_PER_S / (nowNs - sinceNs);
    }
}
