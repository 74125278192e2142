package org.gatun.bench.replica;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntSupplier;
import org.HdrHistogram.Histogram;
import org.gatun.Gatun;
import org.gatun.Replica;
import org.gatun.ReplicaOptions;
import org.gatun.embedded.GatunEngine;
import org.jgroups.JChannel;
import org.jgroups.conf.ConfiguratorFactory;
import org.jgroups.conf.ProtocolConfiguration;
import org.jgroups.conf.ProtocolStackConfigurator;
import org.jgroups.protocols.raft.RaftLeaderException;
import org.jgroups.raft.RaftHandle;

/**
 * One of three durable replicas of a {@link Counter}, with a load generator that is the same for both libraries.
 *
 * <p>The arguments are {@code gatun} or {@code raft}, the node id, a directory and, for an embedded engine, its
 * {@code corosync.conf}. The program prints {@code ready} once all three replicas run. It then prints one line for each
 * line of input, and exits at end of input.
 *
 * <pre>
 *  leader                    the node id of the leader
 *  latency SECONDS           p50, p99 (in ns) and samples of one command at a time
 *  rate SECONDS IN-FLIGHT    commits per second
 *  outage                    "ready", and after another line of input the longest time without a commit, in ns
 * </pre>
 */
public final class ReplicaMember {
    /** The number of replicas. */
    public static final int NODES = 3;
    /** The size of a command. */
    public static final int COMMAND_BYTES = 64;

    private static final String NAME = "gatun-bench";
    private static final byte[] COMMAND = new byte[COMMAND_BYTES];
    private static final long PROBE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final double NS_PER_S = 1e9;

    private final Callable<CompletableFuture<byte[]>> submit;
    private final IntSupplier leader;

    private long lastCommitNs;
    private long longestGapNs;

    private ReplicaMember(final Callable<CompletableFuture<byte[]>> submit, final IntSupplier leader) {
        this.submit = submit;
        this.leader = leader;
    }

    /** Runs the replica; the class comment describes the arguments. */
    public static void main(final String[] args) {
        final PrintStream out = System.out;
        // Both libraries may log to standard output.
        System.setOut(System.err);
        try {
            final ReplicaMember member = args[0].equals("gatun") ? gatun(args) : raft(args[1], args[2]);
            out.println("ready");
            member.serve(out, new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII)));
            System.exit(0);
        } catch (final Exception e) {
            out.println("error=" + e);
            System.exit(1);
        }
    }

    private static ReplicaMember gatun(final String[] args) {
        final ReplicaOptions options = ReplicaOptions.defaults().withDirectory(Path.of(args[2]));
        final Gatun gatun = args.length > 3 ? embedded(Path.of(args[3])) : Gatun.connect();
        final Replica replica = gatun.replicate(NAME, new Counter(), options);
        replica.initialize();
        return new ReplicaMember(() -> replica.submitAsync(COMMAND), () -> {
            replica.awaitReady();
            return replica.status().leader().orElseThrow().nodeId();
        });
    }

    private static Gatun embedded(final Path configuration) {
        return GatunEngine.builder().configuration(configuration).start().connect();
    }

    /** Starts jgroups-raft with its bundled stack and default log. It does not sync that log by default. */
    private static ReplicaMember raft(final String nodeId, final String directory) throws Exception {
        final Map<String, Map<String, String>> changes = Map.of(
                // The stacks of JGroups itself have this switch.
                "UDP",
                Map.of("use_vthreads", System.getProperty("vthreads", "true")),
                "raft.RAFT",
                Map.of("members", "1,2,3", "raft_id", nodeId, "log_dir", directory, "log_use_fsync", "true"));
        final ProtocolStackConfigurator stack = ConfiguratorFactory.getStackConfigurator("raft.xml");
        for (final ProtocolConfiguration protocol : stack.getProtocolStack()) {
            protocol.getProperties().putAll(changes.getOrDefault(protocol.getProtocolName(), Map.of()));
        }
        final JChannel channel = new JChannel(stack).name(nodeId);
        final RaftHandle handle = new RaftHandle(channel, new Counter());
        channel.connect(NAME);
        while (channel.getView().size() < NODES || handle.leader() == null) {
            Thread.sleep(10);
        }
        if (!handle.raft().logUseFsync()) {
            throw new IllegalStateException("jgroups-raft does not sync its log");
        }
        return new ReplicaMember(
                () -> handle.setAsync(COMMAND, 0, COMMAND.length),
                () -> Integer.parseInt(handle.leader().toString()));
    }

    private void serve(final PrintStream out, final BufferedReader in) throws Exception {
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            final String[] words = line.split(" ");
            out.println(
                    switch (words[0]) {
                        case "leader" -> Integer.toString(leader.getAsInt());
                        case "latency" ->
                            latency(
                                    Double.parseDouble(words[1]),
                                    () -> submit.call().get());
                        case "rate" -> Double.toString(rate(Double.parseDouble(words[1]), Integer.parseInt(words[2])));
                        case "outage" -> Long.toString(outage(out, in));
                        default -> throw new IllegalArgumentException("unknown request: " + line);
                    });
        }
    }

    /** Repeats a blocking operation, and returns the line with its p50, p99 (in ns) and samples. */
    public static String latency(final double seconds, final Callable<?> operation) throws Exception {
        final Histogram samples = new Histogram(3);
        final long startNs = System.nanoTime();
        for (long fromNs = startNs; fromNs - startNs < seconds * NS_PER_S; fromNs = System.nanoTime()) {
            operation.call();
            samples.recordValue(System.nanoTime() - fromNs);
        }
        return "p50=" + samples.getValueAtPercentile(50) + " p99=" + samples.getValueAtPercentile(99) + " samples="
                + samples.getTotalCount();
    }

    /** Returns the commits per second, from the first submission to the last result. Throws if any command fails. */
    private double rate(final double seconds, final int inFlight) throws Exception {
        final Queue<CompletableFuture<byte[]>> pending = new ArrayDeque<>();
        final long startNs = System.nanoTime();
        long commands = 0;
        for (; System.nanoTime() - startNs < seconds * NS_PER_S; commands++) {
            if (pending.size() == inFlight) {
                pending.remove().get();
            }
            pending.add(submit.call());
        }
        for (final CompletableFuture<byte[]> result : pending) {
            result.get();
        }
        return commands * NS_PER_S / (System.nanoTime() - startNs);
    }

    /**
     * Submits commands at a fixed interval, because jgroups-raft never completes one that it sent to a dead leader. The
     * next line of input means that the leader has exited, and the first later command to commit ends the measurement.
     */
    private long outage(final PrintStream out, final BufferedReader in) throws Exception {
        submit.call().get();
        synchronized (this) {
            lastCommitNs = System.nanoTime();
            longestGapNs = 0;
        }
        out.println("ready");
        final CompletableFuture<Long> result = new CompletableFuture<>();
        while (!result.isDone()) {
            final boolean leaderHasExited = in.ready();
            try {
                final var _ = submit.call().thenRun(() -> {
                    final long gapNs = recordCommit();
                    if (leaderHasExited) {
                        result.complete(gapNs);
                    }
                });
            } catch (final RaftLeaderException e) {
                // There is no leader yet.
            }
            LockSupport.parkNanos(PROBE_INTERVAL_NS);
        }
        in.readLine();
        return result.get();
    }

    /** Returns the longest time between two commits so far. */
    private synchronized long recordCommit() {
        final long nowNs = System.nanoTime();
        longestGapNs = Math.max(longestGapNs, nowNs - lastCommitNs);
        lastCommitNs = nowNs;
        return longestGapNs;
    }
}
