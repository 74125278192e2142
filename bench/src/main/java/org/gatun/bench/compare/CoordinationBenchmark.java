package org.gatun.bench.compare;

import static org.gatun.bench.coordination.CoordinationMember.ETCD_LEASE_S;
import static org.gatun.bench.replica.ReplicaMember.COMMAND_BYTES;
import static org.gatun.bench.replica.ReplicaMember.NODES;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.zookeeper.version.Info;
import org.gatun.bench.coordination.CoordinationMember;
import org.gatun.test.hosts.CommandRunner;
import org.gatun.test.hosts.Host;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bench coordination}: compares a durable store and its locks with ZooKeeper and etcd. */
@Command(
        name = "coordination",
        description =
                "Measures a durable store on three nodes, beside ZOOKEEPER with Curator and ETCD with jetcd: latency, "
                        + "and the time until a lock passes to a waiter. Needs root.")
public final class CoordinationBenchmark extends ThreeNodeComparison {
    /** Curator asks for 60 s, and the servers grant at most 20 ticks. */
    private static final int ZOOKEEPER_SESSION_S = 40;
    /** The time after which a lock that must pass on fails the run. */
    private static final int MAX_HANDOVER_S = 90;
    /** The time for a waiter to join the queue before a failure. */
    private static final double QUEUE_S = 0.2;
    /** The same before an unlock, which is repeated. */
    private static final double UNLOCK_QUEUE_S = 0.025;

    private static final int UNLOCKS = 21;
    /** The time that one failure has to itself, before the next is injected. */
    private static final double FAILURE_SPACING_S = 1;

    @Option(names = "--seconds", description = "Duration of each latency load on each node.")
    private double seconds = 1;

    @Option(names = "--warmup", description = "Warm-up time in seconds, with load on all nodes.")
    private double warmup = 5;

    @Option(names = "--hung-seconds", description = "How long to observe Gatun's hung holder, which keeps its lock.")
    private double hungSeconds = 10;

    @Option(names = "--etcd", paramLabel = "PROGRAM", description = "The etcd server.")
    private String etcd = "etcd";

    @Option(
            names = "--rows",
            split = ",",
            paramLabel = "ROW",
            description =
                    "What to measure: the latency of PUT, GET and LOCK, and the hand-over after UNLOCK, KILL (a "
                            + "client process), KILL_FOLLOWER and KILL_LEADER (a holder that runs Gatun's replica), "
                            + "KILL_OWN (the replica of the waiter's node), HANG (SIGSTOP) and HOST (a follower's host is cut off and dies).")
    private Set<Row> rows = EnumSet.allOf(Row.class);

    private enum Row {
        PUT("put: mean of the three nodes"),
        GET("linearizable get: mean of the three nodes"),
        LOCK("lock and unlock: mean of the three nodes"),
        UNLOCK("holder unlocks"),
        KILL_FOLLOWER("holder killed: it runs a follower replica"),
        KILL_LEADER("holder killed: it runs the leader replica"),
        KILL_OWN("holder killed: it runs the replica of the waiter's node"),
        KILL("holder killed: it runs no replica"),
        HANG("holder hangs"),
        HOST("holder's host is dead");

        private final String text;

        Row(final String text) {
            this.text = text;
        }
    }

    /** Creates the command with its defaults. */
    public CoordinationBenchmark() {
        super(Contender.ZOOKEEPER, Contender.ETCD, Contender.GATUN);
    }

    @Override
    boolean supports(final Contender contender) {
        return Set.of(Contender.ZOOKEEPER, Contender.ETCD, Contender.GATUN, Contender.BASELINE)
                .contains(contender);
    }

    @Override
    String prepare() {
        require(seconds > 0 && warmup >= 0 && hungSeconds > 0, "--seconds, --warmup or --hung-seconds is out of range");
        final List<String> parts = new ArrayList<>(List.of("durable values of " + COMMAND_BYTES + " bytes"));
        if (contenders.contains(Contender.ZOOKEEPER)) {
            parts.add("ZooKeeper " + Info.MAJOR + "." + Info.MINOR + "." + Info.MICRO + ", not encrypted, sessions of "
                    + ZOOKEEPER_SESSION_S + " s");
        }
        if (contenders.contains(Contender.ETCD)) {
            parts.add("etcd " + etcdVersion() + ", not encrypted, leases of " + ETCD_LEASE_S + " s");
        }
        parts.add("JVM options " + jvmOptions);
        parts.add(describeNetwork());
        parts.add(seconds + " s on each node after " + warmup + " s of warm-up");
        return String.join("; ", parts);
    }

    private String etcdVersion() {
        String output;
        try {
            output = CommandRunner.run(etcd, "--version").output();
        } catch (final UncheckedIOException e) {
            output = "";
        }
        final String prefix = "etcd Version: ";
        require(
                output.startsWith(prefix),
                "--etcd: cannot run " + etcd + ". Unpack Debian's package, which starts no service, with \"apt-get "
                        + "download etcd-server && dpkg -x etcd-server_*.deb etcd\", and pass --etcd=etcd/usr/bin/etcd");
        return output.lines().findFirst().orElseThrow().substring(prefix.length());
    }

    @Override
    double loadSeconds() {
        return 2 * warmup + 3 * NODES * seconds + hungSeconds + MAX_HANDOVER_S;
    }

    @Override
    Nodes createNodes(final Contender contender, final int round) {
        return new Service(contender, round);
    }

    private final class Service extends Nodes {
        /** The peers' servers, by node id. Gatun's replicas run in the members. */
        private final Map<Integer, LoadProcess> servers = new TreeMap<>();
        /** The clients besides the members, which only hold a lock. */
        private final List<LoadProcess> extraClients = new ArrayList<>();

        /** Without a configuration, Logback would write the peers' debug messages. */
        private final List<String> options = Stream.concat(
                        Stream.of("-Dlogback.configurationFile=org/gatun/bench/client/logback.xml"),
                        jvmOptions.stream())
                .toList();

        Service(final Contender contender, final int round) {
            super(contender, round);
        }

        @Override
        void measure() {
            if (cluster == null) {
                network.hosts().forEach(host -> servers.put(host.index(), startServer(host)));
            } else {
                cluster.start();
            }
            network.hosts().forEach(host -> members.put(host.index(), startClient(host.index())));
            members.values().forEach(LoadProcess::awaitReady);
            warmUp(warmup);
            selected(Row.PUT, Row.GET, Row.LOCK).forEach(this::latency);
            if (rows.contains(Row.UNLOCK)) {
                unlock();
            }
            if (cluster != null) {
                selected(Row.KILL_FOLLOWER, Row.KILL_LEADER, Row.KILL_OWN).forEach(this::killReplica);
            }
            failTogether(selected(Row.KILL, Row.HANG, Row.HOST));
        }

        private List<Row> selected(final Row... candidates) {
            return Stream.of(candidates).filter(rows::contains).toList();
        }

        private Path directoryOf(final int nodeId) {
            return directory.resolve(Integer.toString(nodeId));
        }

        private LoadProcess startServer(final Host host) {
            return contender == Contender.ETCD
                    ? CoordinationServers.etcd(host, network.hosts(), directoryOf(host.index()), etcd)
                    : CoordinationServers.zooKeeper(host, network.hosts(), directoryOf(host.index()), options);
        }

        private LoadProcess startClient(final int nodeId) {
            final List<String> arguments = List.of(
                    cluster == null ? contender.name() : Contender.GATUN.name(),
                    Integer.toString(nodeId),
                    directoryOf(nodeId).toString());
            return LoadProcess.java(network.host(nodeId), options, CoordinationMember.class, arguments);
        }

        private void warmUp(final double warmS) {
            members.values().forEach(member -> member.request("latency ALL " + warmS));
            members.values().forEach(LoadProcess::result);
        }

        private int leader() {
            return members.keySet().stream()
                    .filter(nodeId -> Boolean.parseBoolean(request(nodeId, "leads")))
                    .findFirst()
                    .orElseThrow(() -> new IllegalStateException("no node leads"));
        }

        private static int next(final int nodeId) {
            return nodeId % NODES + 1;
        }

        /** Loads one node at a time. The samples are those of the slowest. */
        private void latency(final Row row) {
            final Map<Metric, Double> values = new EnumMap<>(Metric.class);
            for (final LoadProcess member : members.values()) {
                final Map<String, Double> own = member.numbers(
                        member.request("latency " + row + " " + seconds).result());
                values.merge(Metric.P50_US, own.get("p50") / 1e3 / NODES, Double::sum);
                values.merge(Metric.P99_US, own.get("p99") / 1e3 / NODES, Double::sum);
                values.merge(Metric.SAMPLES, own.get("samples"), Math::min);
            }
            add(row.text, contender, round, values);
        }

        /** Passes a lock around the nodes, and records the median of the second half. */
        private void unlock() {
            final Row row = Row.UNLOCK;
            final double[] samplesMs = new double[2 * UNLOCKS];
            int holder = 1;
            acquire(row, members.get(holder));
            for (int i = 0; i < samplesMs.length; i++) {
                final LoadProcess waiter = members.get(next(holder));
                enqueue(row, waiter);
                sleep(UNLOCK_QUEUE_S);
                samplesMs[i] = handoverMs(row, waiter, Long.parseLong(request(holder, "unlock " + row)));
                holder = next(holder);
            }
            request(holder, "unlock " + row);
            Arrays.sort(samplesMs, UNLOCKS, samplesMs.length);
            add(row.text, contender, round, Map.of(Metric.HANDOVER_MS, samplesMs[UNLOCKS + UNLOCKS / 2]));
        }

        /** Kills a holder that runs its node's replica, and replaces it. The waiter is on a follower. */
        private void killReplica(final Row row) {
            final int leader = leader();
            final int victim = row == Row.KILL_LEADER ? leader : next(leader);
            final LoadProcess waiter = row == Row.KILL_OWN ? startClient(victim) : members.get(next(next(leader)));
            if (row == Row.KILL_OWN) {
                extraClients.add(waiter);
                waiter.awaitReady();
            }
            acquire(row, members.get(victim));
            enqueue(row, waiter);
            sleep(QUEUE_S);
            final long sinceNs = System.nanoTime();
            members.get(victim).close();
            add(row.text, contender, round, Map.of(Metric.HANDOVER_MS, handoverMs(row, waiter, sinceNs)));
            if (extraClients.remove(waiter)) {
                members.put(victim, waiter);
            } else {
                members.put(victim, startClient(victim));
                members.get(victim).awaitReady();
            }
            warmUp(warmup / 5);
        }

        /**
         * Injects the failures for which the peers wait out a timeout, so that those waits overlap. Each has its own lock
         * and holder. The dead host is a follower, because a new leader would restart the timeouts of all sessions.
         */
        private void failTogether(final List<Row> failures) {
            if (failures.isEmpty()) {
                return;
            }
            final int leader = leader();
            final int dead = next(leader);
            final int holderNode = round % 2 == 0 ? leader : next(dead);
            final LoadProcess waiter = members.get(holderNode == leader ? next(dead) : leader);
            final Map<Row, LoadProcess> holders = new EnumMap<>(Row.class);
            for (final Row row : failures) {
                if (row == Row.HOST) {
                    holders.put(row, members.get(dead));
                } else {
                    extraClients.add(startClient(holderNode));
                    holders.put(row, extraClients.getLast());
                }
            }
            extraClients.forEach(LoadProcess::awaitReady);
            holders.forEach(this::acquire);
            failures.forEach(row -> enqueue(row, waiter));
            // A timeout starts with the last renewal, so each round fails at another point between two renewals.
            sleep(QUEUE_S + renewalS() * (round - 0.5) / rounds);
            final Map<Row, Long> sinceNs = new EnumMap<>(Row.class);
            holders.forEach((row, holder) -> {
                sinceNs.put(row, System.nanoTime());
                switch (row) {
                    case KILL -> {
                        holder.close();
                        sleep(FAILURE_SPACING_S);
                    }
                    case HANG -> holder.pause();
                    default -> killHost(dead);
                }
            });
            sinceNs.forEach((row, startNs) -> add(row.text, contender, round, outcome(row, waiter, startNs)));
        }

        /** Returns the interval at which an idle client renews its session. Gatun has none. */
        private double renewalS() {
            return switch (contender) {
                case ZOOKEEPER -> ZOOKEEPER_SESSION_S / 3.0;
                case ETCD -> ETCD_LEASE_S / 3.0;
                default -> 0;
            };
        }

        /** Cuts the host off first, so that the others do not learn that its processes exit. */
        private void killHost(final int nodeId) {
            network.partition(List.of(List.of(next(nodeId), next(next(nodeId)))));
            members.get(nodeId).close();
            if (cluster == null) {
                servers.get(nodeId).close();
            } else {
                cluster.engine(nodeId).kill();
            }
        }

        private Map<Metric, Double> outcome(final Row row, final LoadProcess waiter, final long sinceNs) {
            return row == Row.HANG && cluster != null && !holdsWithin(row, waiter, sinceNs, hungSeconds)
                    ? Map.of(Metric.NO_HANDOVER_IN_S, hungSeconds)
                    : Map.of(Metric.HANDOVER_MS, handoverMs(row, waiter, sinceNs));
        }

        private static void enqueue(final Row lock, final LoadProcess client) {
            client.request("lock " + lock).awaitReady();
        }

        private void acquire(final Row lock, final LoadProcess client) {
            final long sinceNs = System.nanoTime();
            enqueue(lock, client);
            handoverMs(lock, client, sinceNs);
        }

        private static boolean holdsWithin(
                final Row lock, final LoadProcess waiter, final long sinceNs, final double limitS) {
            final long deadlineNs = sinceNs + Math.round(limitS * 1e9);
            return Boolean.parseBoolean(
                    waiter.request("await " + lock + " " + deadlineNs).result());
        }

        /** Waits until the waiter has the lock. On Linux, all processes use the same clock. */
        private static double handoverMs(final Row lock, final LoadProcess waiter, final long sinceNs) {
            if (!holdsWithin(lock, waiter, sinceNs, MAX_HANDOVER_S)) {
                throw new IllegalStateException("the waiter has no lock after " + MAX_HANDOVER_S + " s: " + lock.text);
            }
            final long elapsedNs =
                    Long.parseLong(waiter.request("acquired " + lock).result()) - sinceNs;
            if (elapsedNs < 0) {
                throw new IllegalStateException("the waiter got the lock while it was held: " + lock.text);
            }
            return elapsedNs / 1e6;
        }

        @Override
        public void close() {
            extraClients.forEach(LoadProcess::close);
            servers.values().forEach(LoadProcess::close);
            super.close();
        }
    }
}
