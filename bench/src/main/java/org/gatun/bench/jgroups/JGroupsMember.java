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
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.ProcessSyscalls;
import org.jgroups.BytesMessage;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.Receiver;
import org.jgroups.View;

/**
 * A JGroups node that uses the bundled total-order stack (SEQUENCER), and runs the loads {@code poisson} and {@code flood} of
 * {@code cpgload.c}.
 *
 * <p>The arguments are the number of nodes and this node's id. It prints {@code ready} once all nodes have joined. Each input
 * line then specifies a load, {@code poisson|flood SIZE WARM SECONDS INTERVAL}, with the interval in microseconds, and produces
 * the line that {@code cpgload.c} prints. The line {@code views} prints the number of views so far. The node exits at end of input.
 */
public final class JGroupsMember implements Receiver {
    private static final String STACK = "sequencer.xml";
    private static final String CLUSTER = "gatun-bench";
    /** A message of the Poisson load. Its index is its scheduled send time, and the node that it names replies. */
    private static final byte PING = 1;

    private static final byte PONG = 2;
    private static final byte BULK = 3;
    private static final int FLOOD_SENDER = 2;

    private static final double NS_PER_S = 1e9;
    private static final long STALL_NS = 10_000_000_000L;

    private final JChannel channel;
    private final CountDownLatch complete = new CountDownLatch(1);
    private final int nodes;
    private final int nodeId;
    private final AtomicLong views = new AtomicLong();
    private final AtomicLong bulkDelivered = new AtomicLong();
    /** The self-delivery latencies of the Poisson load, by scheduled send time. */
    private final Map<Long, Long> ownNs = new ConcurrentHashMap<>();
    /** The round-trip times of the Poisson load, by scheduled send time. */
    private final Map<Long, Long> tripNs = new ConcurrentHashMap<>();

    private final ExecutorService replyExecutor = Executors.newSingleThreadExecutor();

    private JGroupsMember(final int nodes, final int nodeId) throws Exception {
        this.nodes = nodes;
        this.nodeId = nodeId;
        channel = new JChannel(STACK);
        channel.setReceiver(this);
        channel.connect(CLUSTER);
    }

    /** Runs the node; the class comment describes the arguments. */
    public static void main(final String[] args) throws Exception {
        final PrintStream out = System.out;
        // JGroups also writes to standard output.
        System.setOut(System.err);
        final JGroupsMember member = new JGroupsMember(Integer.parseInt(args[0]), Integer.parseInt(args[1]));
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
    public void receive(final Message message) {
        final ByteBuffer mark = ByteBuffer.wrap(message.getArray(), message.getOffset(), message.getLength());
        final byte kind = mark.get();
        final long index = mark.getLong();
        final int addressee = mark.getInt();
        final boolean isOwn = channel.getAddress().equals(message.getSrc());
        if (kind == BULK) {
            bulkDelivered.incrementAndGet();
        } else {
            final int origin = mark.getInt();
            if (kind == PING && isOwn) {
                ownNs.put(index, System.nanoTime() - index);
            } else if (kind == PING && addressee == nodeId) {
                replyExecutor.execute(() -> send(PONG, index, origin, message.getLength()));
            } else if (addressee == nodeId) {
                tripNs.put(index, System.nanoTime() - index);
            }
        }
    }

    private void serve(final PrintStream out, final BufferedReader loads) throws IOException {
        for (String line = loads.readLine(); line != null; line = loads.readLine()) {
            if (line.equals("views")) {
                out.println(views);
                continue;
            }
            final String[] words = line.split(" ");
            if (words[0].equals("poisson")) {
                // The default timer slack would delay wake-ups by up to 50 us.
                Errno.check("prctl", ProcessSyscalls.prctl(LinuxAbi.PR_SET_TIMERSLACK, 1, 0, 0, 0));
            }
            final int size = Integer.parseInt(words[1]);
            final long startNs = System.nanoTime() + (long) (Double.parseDouble(words[2]) * NS_PER_S);
            final long endNs = startNs + (long) (Double.parseDouble(words[3]) * NS_PER_S);
            final long intervalNs = TimeUnit.MICROSECONDS.toNanos(Long.parseLong(words[4]));
            out.println(
                    switch (words[0]) {
                        case "poisson" -> poisson(size, startNs, endNs, intervalNs);
                        case "flood" -> flood(size, startNs, endNs);
                        default -> throw new IllegalArgumentException("unknown load: " + line);
                    });
        }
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
                    send(BULK, 0, 0, size);
                }
            });
        }
        sleepUntil(startNs);
        final long before = bulkDelivered.get();
        final long sinceNs = System.nanoTime();
        sleepUntil(endNs);
        return Double.toString((bulkDelivered.get() - before) * NS_PER_S / (System.nanoTime() - sinceNs));
    }

    /** Sleeps until the deadline, despite spurious wake-ups. */
    private static void sleepUntil(final long deadlineNs) {
        for (long leftNs = deadlineNs - System.nanoTime(); leftNs > 0; leftNs = deadlineNs - System.nanoTime()) {
            LockSupport.parkNanos(leftNs);
        }
    }
}
