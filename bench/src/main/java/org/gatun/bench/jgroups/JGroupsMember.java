package org.gatun.bench.jgroups;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.gatun.natives.abi.LinuxAbi;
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
 * <p>The arguments are the number of nodes, this node's id and, for the echoing node, {@code echo}. It prints {@code ready} once all
 * nodes have joined. Each input line then specifies a workload, {@code own|trip|open|rate SIZE WARM SECONDS PAUSE},
 * with the pause in microseconds, and produces one line of NAME=VALUE pairs. The modes
 * {@code poisson} and {@code flood} take the same arguments, and print what {@code cpgload.c} prints. The line
 * {@code views} prints the number of views so far. The node exits at end of input.
 */
public final class JGroupsMember implements Receiver {
    private static final String STACK = "sequencer.xml";
    private static final String CLUSTER = "gatun-bench";
    private static final byte OWN = 1;
    private static final byte REQUEST = 2;
    private static final byte REPLY = 3;
    /** A measured open-loop message, whose index is its scheduled send time. */
    private static final byte DUE = 4;
    /** A message of the Poisson load. Its index is its scheduled send time, and the node that it names replies. */
    private static final byte PING = 5;

    private static final byte PONG = 6;
    private static final byte BULK = 7;
    private static final int FLOOD_SENDER = 2;

    private static final double NS_PER_S = 1e9;
    private static final long STALL_NS = 10_000_000_000L;

    private final JChannel channel;
    private final CountDownLatch complete = new CountDownLatch(1);
    private final int nodes;
    private final int nodeId;
    private final boolean echoes;
    private final AtomicLong views = new AtomicLong();
    private final AtomicLong bulkDelivered = new AtomicLong();
    /** The self-delivery latencies of the Poisson load, by scheduled send time. */
    private final Map<Long, Long> ownNs = new ConcurrentHashMap<>();
    /** The round-trip times of the Poisson load, by scheduled send time. */
    private final Map<Long, Long> tripNs = new ConcurrentHashMap<>();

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

    private JGroupsMember(final int nodes, final int nodeId, final boolean echoes) throws Exception {
        this.nodes = nodes;
        this.nodeId = nodeId;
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
        final JGroupsMember member =
                new JGroupsMember(Integer.parseInt(args[0]), Integer.parseInt(args[1]), args.length > 2);
        member.complete.await();
        out.println("ready");
        member.serve(out, new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII)));
        System.exit(0);
    }

    @Override
    public void viewAccepted(final View view) {
        views.incrementAndGet();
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
        final int addressee = mark.getInt();
        final boolean isOwn = channel.getAddress().equals(message.getSrc());
        if (kind == BULK) {
            bulkDelivered.incrementAndGet();
        } else if (kind == PING || kind == PONG) {
            final int origin = mark.getInt();
            if (kind == PING && isOwn) {
                ownNs.put(index, System.nanoTime() - index);
            } else if (kind == PING && addressee == nodeId) {
                replyExecutor.execute(() -> send(PONG, index, origin, message.getLength()));
            } else if (addressee == nodeId) {
                tripNs.put(index, System.nanoTime() - index);
            }
        } else if (isOwn) {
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
            if (line.equals("views")) {
                out.println(views);
                continue;
            }
            final String[] words = line.split(" ");
            if (words[0].equals("open") || words[0].equals("poisson")) {
                // The default timer slack would delay wake-ups by up to 50 us.
                Errno.check("prctl", ProcessSyscalls.prctl(LinuxAbi.PR_SET_TIMERSLACK, 1, 0, 0, 0));
            }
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
                        case "poisson" -> poisson(size, startNs, endNs, pauseNs);
                        case "flood" -> flood(size, startNs, endNs);
                        default -> rate(size, startNs, endNs);
                    });
        }
    }

    private void send(final byte kind, final long index, final int size) {
        send(kind, index, 0, size);
    }

    private void send(final byte kind, final long index, final int addressee, final int size) {
        final byte[] bytes = new byte[size];
        ByteBuffer.wrap(bytes).put(kind).putLong(index).putInt(addressee).putInt(nodeId);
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

    private String poisson(final int size, final long startNs, final long endNs, final long intervalNs) {
        final Random random = new Random();
        final List<Long> measured = new ArrayList<>();
        for (long dueNs = System.nanoTime();
                dueNs - endNs < 0;
                dueNs += 1 + (long) (random.nextExponential() * intervalNs)) {
            sleepUntil(dueNs);
            send(PING, dueNs, (nodeId + random.nextInt(nodes - 1)) % nodes + 1, size);
            if (dueNs - startNs >= 0) {
                measured.add(dueNs);
            }
        }
        final long deadlineNs = endNs + STALL_NS;
        while (!tripNs.keySet().containsAll(measured) && System.nanoTime() - deadlineNs < 0) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
        }
        final StringJoiner line = new StringJoiner(" ");
        for (final long dueNs : measured) {
            line.add(ownNs.getOrDefault(dueNs, dueNs - deadlineNs) + " "
                    + tripNs.getOrDefault(dueNs, dueNs - deadlineNs));
        }
        return line.toString();
    }

    private String flood(final int size, final long startNs, final long endNs) {
        if (nodeId == FLOOD_SENDER) {
            // Flow control may block a send beyond the end of the measurement.
            Thread.ofPlatform().daemon().start(() -> {
                while (System.nanoTime() - endNs < 0) {
                    send(BULK, 0, size);
                }
            });
        }
        sleepUntil(startNs);
        final long before = bulkDelivered.get();
        final long sinceNs = System.nanoTime();
        sleepUntil(endNs);
        return Double.toString((bulkDelivered.get() - before) * NS_PER_S / (System.nanoTime() - sinceNs));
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
