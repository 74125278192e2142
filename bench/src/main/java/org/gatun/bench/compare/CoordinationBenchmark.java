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
                        + "and the time until a lock passes to a waiter. Servers and clients are separate processes, "
                        + "except that EMBEDDED has the engine, the server and the client of a node in one. Needs root.")
public final class CoordinationBenchmark extends ThreeNodeComparison {
    /** Curator asks for 60 s, and the servers grant at most 20 ticks. */
    private static final int ZOOKEEPER_SESSION_S = 40;
    /** The time after which a lock that must pass on fails the run. */
    private static final int MAX_HANDOVER_S = 90;
    /** The time for a waiter to join the queue before a failure. */
    private static final double QUEUE_S = 0.2;
    /** The same before an unlock, which is repeated. */
    private static final double UNLOCK_QUEUE_S = 0.025;

    /** Fits into the default quota. */
    private static final int MAX_MEGABYTES = 240;
    /** The heap that the default quota needs. It is also about that of {@code zkServer.sh}. */
    private static final String SERVER_HEAP = "-Xmx1g";

    private static final String SMALL_HEAP = "-Xmx32m";
    private static final int UNLOCKS = 21;
    /** The time that one failure has to itself, before the next is injected. */
    private static final double FAILURE_SPACING_S = 1;

    @Option(names = "--seconds", description = "Duration of each latency load on each node.")
    private double seconds = 1;

    @Option(names = "--warmup", description = "Warm-up time in seconds, with load on all nodes.")
    private double warmup = 5;

    @Option(
            names = "--megabytes",
            description = "The size of the store for KILL_LARGE and SMALL_HEAP, at most " + MAX_MEGABYTES + ".")
    private int megabytes = 200;

    @Option(names = "--etcd", paramLabel = "PROGRAM", description = "The etcd server.")
    private String etcd = "etcd";

    @Option(
            names = "--rows",
            split = ",",
            paramLabel = "ROW",
            description = "What to measure: the latency of PUT, GET and LOCK, and the hand-over after UNLOCK, KILL, "
                    + "KILL_SAME_NODE, HANG (SIGSTOP) and HOST (a follower's host is cut off and dies). "
                    + "Only GATUN has KILL_LARGE and SMALL_HEAP (a client with 32 MB lists the large store). "
                    + "The only failures of EMBEDDED are KILL_FOLLOWER and KILL_LEADER.")
    private Set<Row> rows = EnumSet.allOf(Row.class);

    private enum Row {
        PUT("put: mean of the three nodes"),
        GET("linearizable get: mean of the three nodes"),
        LOCK("lock and unlock: mean of the three nodes"),
        UNLOCK("holder unlocks"),
        KILL_FOLLOWER("holder killed with its engine and a follower server"),
        KILL_LEADER("holder killed with its engine and the leader server"),
        KILL("holder killed: waiter on another node"),
        KILL_SAME_NODE("holder killed: waiter on the same node"),
        KILL_LARGE("holder killed: waiter on the same node; large store"),
        SMALL_HEAP("a client with a 32 MB heap lists the large store"),
        HANG("holder hangs"),
        HOST("holder's host is dead");

        private final String text;

        Row(final String text) {
            this.text = text;
        }
    }

    /** Creates the command with its defaults. */
    public CoordinationBenchmark() {
        super(Contender.ZOOKEEPER, Contender.ETCD, Contender.GATUN, Contender.EMBEDDED);
    }

    @Override
    boolean supports(final Contender contender) {
        return Set.of(Contender.ZOOKEEPER, Contender.ETCD, Contender.GATUN, Contender.EMBEDDED, Contender.BASELINE)
                .contains(contender);
    }

    @Override
    String prepare() {
        require(
                seconds > 0 && warmup >= 0 && megabytes > 0 && megabytes <= MAX_MEGABYTES,
                "--seconds, --warmup or --megabytes is out of range");
        final List<String> parts = new ArrayList<>(List.of("durable values of " + COMMAND_BYTES + " bytes"));
        if (contenders.contains(Contender.ZOOKEEPER)) {
            parts.add("ZooKeeper " + Info.MAJOR + "." + Info.MINOR + "." + Info.MICRO + ", not encrypted, sessions of "
                    + ZOOKEEPER_SESSION_S + " s");
        }
        if (contenders.contains(Contender.ETCD)) {
            parts.add("etcd " + etcdVersion() + ", not encrypted, leases of " + ETCD_LEASE_S + " s");
        }
        parts.add("a large store has " + megabytes + " MB");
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
        return 2 * warmup + 3 * NODES * seconds + megabytes + MAX_HANDOVER_S;
    }

    @Override
    Nodes createNodes(final Contender contender) {
        return new Service(contender);
    }

    private final class Service extends Nodes {
        /** By node id. Embedded servers run in the members. */
        private final Map<Integer, DrivenProcess> servers = new TreeMap<>();
        /** The clients besides the members, which only hold a lock. */
        private final List<DrivenProcess> extraClients = new ArrayList<>();

        /** Without a configuration, Logback would write the peers' debug messages. */
        private final List<String> options = Stream.concat(
                        Stream.of("-Dlogback.configurationFile=org/gatun/bench/client/logback.xml"),
                        jvmOptions.stream())
                .toList();

        Service(final Contender contender) {
            super(contender);
        }

        @Override
        public void start() {
            if (cluster == null) {
                network.hosts().forEach(host -> servers.put(host.index(), startServer(host)));
            } else if (contender != Contender.EMBEDDED) {
                cluster.start();
                network.hosts().forEach(host -> servers.put(host.index(), startServer(host)));
                servers.values().forEach(DrivenProcess::awaitReady);
            }
            network.hosts().forEach(host -> members.put(host.index(), startClient(host.index())));
            members.values().forEach(DrivenProcess::awaitReady);
        }

        @Override
        void measure(final boolean isFirstUse, final boolean isLastUse) {
            if (isFirstUse) {
                warmUp(warmup);
            }
            selected(Row.PUT, Row.GET, Row.LOCK).forEach(this::latency);
            if (rows.contains(Row.UNLOCK)) {
                unlock();
            }
            if (!isLastUse) {
                return;
            }
            if (cluster == null) {
                failTogether(selected(Row.KILL, Row.KILL_SAME_NODE, Row.HANG, Row.HOST));
            } else if (contender == Contender.EMBEDDED) {
                selected(Row.KILL_FOLLOWER, Row.KILL_LEADER).forEach(this::killEmbedded);
            } else {
                failTogether(selected(Row.KILL, Row.KILL_SAME_NODE));
                if (!selected(Row.KILL_LARGE, Row.SMALL_HEAP).isEmpty()) {
                    request(1, "fill " + megabytes * 1_000_000L);
                    selected(Row.SMALL_HEAP).forEach(this::listInSmallHeap);
                    failTogether(selected(Row.KILL_LARGE));
                }
                failTogether(selected(Row.HANG, Row.HOST));
            }
        }

        private List<Row> selected(final Row... candidates) {
            return Stream.of(candidates).filter(rows::contains).toList();
        }

        private Path directoryOf(final int nodeId) {
            return directory.resolve(Integer.toString(nodeId));
        }

        private DrivenProcess startServer(final Host host) {
            final Path state = directoryOf(host.index());
            return switch (contender) {
                case ETCD -> CoordinationServers.etcd(host, network.hosts(), state, etcd);
                case ZOOKEEPER -> CoordinationServers.zooKeeper(host, network.hosts(), state, optionsWith(SERVER_HEAP));
                default -> startMember(host.index(), optionsWith(SERVER_HEAP), state);
            };
        }

        private List<String> optionsWith(final String heap) {
            return Stream.concat(options.stream(), Stream.of(heap)).toList();
        }

        private DrivenProcess startClient(final int nodeId) {
            return contender == Contender.EMBEDDED
                    ? startMember(
                            nodeId,
                            optionsWith(SERVER_HEAP),
                            directoryOf(nodeId),
                            cluster.engine(nodeId).configuration())
                    : startMember(nodeId, options);
        }

        private DrivenProcess startMember(final int nodeId, final List<String> jvm, final Path... paths) {
            final List<String> arguments = new ArrayList<>(
                    List.of(cluster == null ? contender.name() : Contender.GATUN.name(), Integer.toString(nodeId)));
            Stream.of(paths).forEach(path -> arguments.add(path.toString()));
            return DrivenProcess.java(network.host(nodeId), jvm, CoordinationMember.class, arguments);
        }

        private void listInSmallHeap(final Row row) {
            try (DrivenProcess client = startMember(1, optionsWith(SMALL_HEAP)).awaitReady()) {
                final long startNs = System.nanoTime();
                final long bytes = Long.parseLong(client.request("list").result());
                if (bytes != megabytes * 1_000_000L) {
                    throw new IllegalStateException("the list has " + bytes + " bytes");
                }
                add(row.text, contender, round, Map.of(Metric.MB_PER_S, bytes * 1e3 / (System.nanoTime() - startNs)));
            }
        }

        private void warmUp(final double warmS) {
            members.values().forEach(member -> member.request("latency ALL " + warmS));
            members.values().forEach(DrivenProcess::result);
        }

        private int leader() {
            final Map<Integer, DrivenProcess> asked = cluster == null || servers.isEmpty() ? members : servers;
            return asked.keySet().stream()
                    .filter(nodeId -> Boolean.parseBoolean(
                            asked.get(nodeId).request("leads").result()))
                    .findFirst()
                    .orElseThrow(() -> new IllegalStateException("no node leads"));
        }

        private static int next(final int nodeId) {
            return nodeId % NODES + 1;
        }

        /** Loads one node at a time. The samples are those of the slowest. */
        private void latency(final Row row) {
            final Map<Metric, Double> values = new EnumMap<>(Metric.class);
            for (final DrivenProcess member : members.values()) {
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
                final DrivenProcess waiter = members.get(next(holder));
                enqueue(row, waiter);
                sleep(UNLOCK_QUEUE_S);
                samplesMs[i] = handoverMs(row, waiter, Long.parseLong(request(holder, "unlock " + row)));
                holder = next(holder);
            }
            request(holder, "unlock " + row);
            Arrays.sort(samplesMs, UNLOCKS, samplesMs.length);
            add(row.text, contender, round, Map.of(Metric.HANDOVER_MS, samplesMs[UNLOCKS + UNLOCKS / 2]));
        }

        /** Kills a holder that runs its node's engine and server, and replaces it. The waiter is on a follower. */
        private void killEmbedded(final Row row) {
            final int leader = leader();
            final int victim = row == Row.KILL_LEADER ? leader : next(leader);
            final DrivenProcess waiter = members.get(next(next(leader)));
            acquire(row, members.get(victim));
            enqueue(row, waiter);
            sleep(QUEUE_S);
            final long sinceNs = System.nanoTime();
            members.get(victim).close();
            add(row.text, contender, round, Map.of(Metric.HANDOVER_MS, handoverMs(row, waiter, sinceNs)));
            members.put(victim, startClient(victim));
            members.get(victim).awaitReady();
            warmUp(warmup / 5);
        }

        /**
         * Injects several failures, so that the waits for their timeouts overlap. Each has its own lock
         * and holder. The dead host is a follower, because a new leader would restart the timeouts of all sessions.
         */
        private void failTogether(final List<Row> failures) {
            if (failures.isEmpty()) {
                return;
            }
            final int leader = leader();
            final int dead = next(leader);
            final int holderNode = round % 2 == 0 ? leader : next(dead);
            final int waiterNode = holderNode == leader ? next(dead) : leader;
            final DrivenProcess waiter = members.get(waiterNode);
            final double leaseMs = leaseMs();
            final Map<Row, DrivenProcess> holders = new EnumMap<>(Row.class);
            for (final Row row : failures) {
                if (row == Row.HOST) {
                    holders.put(row, members.get(dead));
                } else {
                    extraClients.add(
                            startClient(row == Row.KILL_SAME_NODE || row == Row.KILL_LARGE ? waiterNode : holderNode));
                    holders.put(row, extraClients.getLast());
                }
            }
            extraClients.forEach(DrivenProcess::awaitReady);
            holders.forEach(this::acquire);
            failures.forEach(row -> enqueue(row, waiter));
            final int renewalsPerLease = cluster == null ? 3 : 8;
            // A timeout starts with the last renewal, so each round fails at another point between two renewals.
            sleep(QUEUE_S + leaseMs / 1e3 / renewalsPerLease * (round - 0.5) / rounds);
            final Map<Row, Long> sinceNs = new EnumMap<>(Row.class);
            holders.forEach((row, holder) -> {
                sinceNs.put(row, System.nanoTime());
                switch (row) {
                    case KILL, KILL_SAME_NODE, KILL_LARGE -> {
                        holder.close();
                        sleep(FAILURE_SPACING_S);
                    }
                    case HANG -> holder.pause();
                    default -> killHost(dead);
                }
            });
            sinceNs.forEach((row, startNs) -> add(
                    row.text,
                    contender,
                    round,
                    Map.of(Metric.HANDOVER_MS, handoverMs(row, waiter, startNs), Metric.LEASE_MS, leaseMs)));
            extraClients.forEach(DrivenProcess::close);
            extraClients.clear();
        }

        private double leaseMs() {
            return switch (contender) {
                case ZOOKEEPER -> ZOOKEEPER_SESSION_S * 1e3;
                case ETCD -> ETCD_LEASE_S * 1e3;
                default -> Long.parseLong(request(1, "lease"));
            };
        }

        /** Cuts the host off first, so that the others do not learn that its processes exit. */
        private void killHost(final int nodeId) {
            network.partition(List.of(List.of(next(nodeId), next(next(nodeId)))));
            members.get(nodeId).close();
            servers.get(nodeId).close();
            if (cluster != null) {
                cluster.engine(nodeId).kill();
            }
        }

        private static void enqueue(final Row lock, final DrivenProcess client) {
            client.request("lock " + lock).awaitReady();
        }

        private void acquire(final Row lock, final DrivenProcess client) {
            final long sinceNs = System.nanoTime();
            enqueue(lock, client);
            handoverMs(lock, client, sinceNs);
        }

        private static boolean holdsWithin(
                final Row lock, final DrivenProcess waiter, final long sinceNs, final double limitS) {
            final long deadlineNs = sinceNs + Math.round(limitS * 1e9);
            return Boolean.parseBoolean(
                    waiter.request("await " + lock + " " + deadlineNs).result());
        }

        /** Waits until the waiter has the lock. On Linux, all processes use the same clock. */
        private static double handoverMs(final Row lock, final DrivenProcess waiter, final long sinceNs) {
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
            extraClients.forEach(DrivenProcess::close);
            servers.values().forEach(DrivenProcess::close);
            super.close();
        }
    }
}
