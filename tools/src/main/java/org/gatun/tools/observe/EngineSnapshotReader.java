package org.gatun.tools.observe;

import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import org.gatun.client.Cmap;
import org.gatun.client.CmapMap;
import org.gatun.client.CmapValue;
import org.gatun.client.Cpg;
import org.gatun.client.CpgIterationEntry;
import org.gatun.client.CsException;
import org.gatun.client.Quorum;
import org.gatun.client.QuorumListener;
import org.gatun.client.QuorumModel;
import org.gatun.client.ServiceClient;
import org.gatun.client.Tracking;
import org.gatun.client.VoteQuorum;
import org.gatun.client.VoteQuorumInfo;
import org.gatun.client.VoteQuorumListener;
import org.gatun.engine.config.model.ConfigSummary;
import org.gatun.engine.config.model.QuorumSettings;
import org.gatun.engine.service.HealthReport;
import org.gatun.engine.service.MemberReport;
import org.gatun.engine.service.votequorum.QdeviceSocket;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.ipc.api.RingId;

/**
 * Takes snapshots of an engine over persistent connections, and reconnects after an engine restart. Reads of a hung
 * engine time out. Thread-safe; concurrent callers share one read.
 */
public final class EngineSnapshotReader implements AutoCloseable {
    /** What a snapshot contains in addition to the main statistics, the quorum state and the keys about nodes. */
    public enum Extra {
        /** Only the remaining statistics, of knet and the clients. */
        NONE,
        /**
         * The process groups, the replicas' keys and the reports of all members, but no client statistics. A read takes
         * two seconds if a Gatun member does not reply.
         */
        CLUSTER,
        /**
         * All cmap keys, but neither client statistics nor the ring id and quorate state, whose query C corosync 3.0
         * rejects.
         */
        ALL_KEYS
    }

    private static final List<String> SETTINGS = List.of(
            "internal_configuration.service.",
            "nodelist.",
            "quorum.",
            "runtime.config.totem.",
            "runtime.members.",
            "totem.cluster_name",
            "totem.crypto_",
            "totem.secauth",
            "totem.transport");
    private static final List<String> STATISTICS = List.of(
            "stats.srp.",
            "stats.pg.",
            "stats.engine.",
            "stats.schedmiss.",
            "stats.ipcs.global.",
            "stats.knet.handle.tx_crypt_packets");
    /** The link statistics that tools show. Listing all would double the requests that a slow engine must serve. */
    private static final List<String> LINK_STATISTICS =
            List.of("enabled connected mtu latency_ave tx_ping_packets rx_pong_packets tx_total_bytes rx_total_bytes"
                    .split(" "));

    private static final String CLIENTS = "stats.ipcs.service";
    /**
     * Above this many client connections, per-connection statistics are skipped, because each costs a dozen calls to
     * the engine.
     */
    private static final int CLIENTS_MAX = 250;

    private static final long RETRY_DELAY_NS = 20_000_000;
    private static final Duration HEALTH_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration LINKS_TIMEOUT = Duration.ofMillis(500);

    private final IpcEndpoint endpoint;
    private final Duration timeout;
    private final ResponseTimeout responses;
    private final Extra extra;
    private final ExecutorService worker = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().daemon().name("engine-reader").factory());
    private Future<EngineState> running;
    private volatile Connections connections;

    /**
     * Creates a reader, which connects on the first {@link #read}.
     *
     * @param timeout the time that the engine may take for each response
     */
    public EngineSnapshotReader(final IpcEndpoint endpoint, final Duration timeout, final Extra extra) {
        this.endpoint = endpoint;
        this.timeout = timeout;
        responses = new ResponseTimeout(timeout, new EngineActivity(endpoint)::sample);
        this.extra = extra;
    }

    /**
     * Returns the engine's current state.
     *
     * @throws CsException with LIBRARY or NOT_EXIST if no engine is running, TIMEOUT if it does not respond, or ACCESS
     *     if this user is not authorized
     */
    public EngineState read() throws CsException {
        final Future<EngineState> reading;
        synchronized (this) {
            if (running == null || running.isDone()) {
                running = worker.submit(this::readNow);
            }
            reading = running;
        }
        try {
            return responses.await(reading);
        } catch (final CsException e) {
            if (e.error() == CsError.TIMEOUT) {
                // Closing the connections unblocks the worker. If it is stuck while connecting, it keeps waiting, and
                // later reads also time out.
                disconnect();
            }
            throw e;
        }
    }

    private EngineState readNow() throws CsException {
        responses.onQueryStart();
        final long startNs = System.nanoTime();
        while (true) {
            try {
                return connectAndRead();
            } catch (final CsException e) {
                if (e.error() != CsError.TRY_AGAIN || System.nanoTime() - startNs > timeout.toNanos()) {
                    throw e;
                }
                // The engine is starting, or its ring is changing.
                responses.onResponse();
                LockSupport.parkNanos(RETRY_DELAY_NS);
            }
        }
    }

    private EngineState connectAndRead() throws CsException {
        if (connections != null) {
            try {
                return connections.read();
            } catch (final CsException e) {
                if (e.error() == CsError.TRY_AGAIN) {
                    throw e;
                }
                // The engine has exited or was hung. A new one may already be running.
                disconnect();
                connections = null;
            }
        }
        final Connections opened = new Connections();
        connections = opened;
        try {
            opened.open();
            return opened.read();
        } catch (final CsException e) {
            disconnect();
            connections = null;
            throw e;
        }
    }

    private void disconnect() {
        final Connections last = connections;
        if (last != null) {
            last.close();
        }
    }

    /** Closes the connections. */
    @Override
    public void close() {
        worker.shutdown();
        disconnect();
    }

    /**
     * The connections to one engine process. The worker opens and uses them. Any thread may {@link #close} them, which
     * unblocks the worker.
     */
    private final class Connections implements AutoCloseable, QuorumListener {
        private final List<Runnable> closers = new CopyOnWriteArrayList<>();
        private Cmap settings;
        private Cmap statistics;
        private Quorum quorum;
        private VoteQuorum votes;
        private Cpg groups;
        private Optional<RingId> ring = Optional.empty();
        private boolean isQuorate;
        private int[] members;

        void open() throws CsException {
            settings = Cmap.open(endpoint, CmapMap.ICMAP);
            onOpened(settings);
            statistics = Cmap.open(endpoint, CmapMap.STATS);
            onOpened(statistics);
            if (extra != Extra.ALL_KEYS) {
                quorum = Quorum.open(endpoint, QuorumModel.V1, this);
                onOpened(quorum);
            }
            final String provider =
                    settings.find("quorum.provider").map(CmapValue::toString).orElse("");
            if (QuorumSettings.VOTEQUORUM.equals(provider)) {
                votes = VoteQuorum.open(endpoint, new VoteQuorumListener() {});
                onOpened(votes);
            }
            if (extra == Extra.CLUSTER) {
                groups = Cpg.open(
                        endpoint, (node, pid, message, offset, length) -> {}, /* initialTotemConfiguration= */ false);
                onOpened(groups);
            }
        }

        private void onOpened(final ServiceClient client) {
            closers.add(client::close);
            client.setResponseListener(responses::onResponse);
            responses.onResponse();
        }

        EngineState read() throws CsException {
            final SortedMap<String, CmapValue> state = read(settings, extra == Extra.ALL_KEYS ? List.of("") : SETTINGS);
            final SortedMap<String, CmapValue> stats = read(statistics, STATISTICS);
            stats.putAll(extra == Extra.NONE ? read(statistics, List.of("stats.knet.")) : readLinks(state));
            if (extra == Extra.NONE && EngineState.number(stats.get("stats.ipcs.global.active")) <= CLIENTS_MAX) {
                stats.putAll(read(statistics, List.of(CLIENTS)));
            }
            final SortedSet<Integer> nodes = new TreeSet<>(Integer::compareUnsigned);
            if (quorum != null && quorum.hasProvider()) {
                queryQuorum();
                Arrays.stream(members).forEach(nodes::add);
            } else {
                isQuorate = quorum != null && quorum.isQuorate();
                nodes.addAll(EngineState.joined(state));
            }
            final Map<Integer, VoteQuorumInfo> infos = new HashMap<>();
            int local =
                    EngineState.nodeId(state.get("nodelist.node." + state.get("nodelist.local_node_pos") + ".nodeid"));
            if (votes != null) {
                for (final int nodeId : nodes) {
                    try {
                        infos.put(nodeId, votes.info(nodeId));
                    } catch (final CsException e) {
                        // A member is unknown until it has sent its votes, which it never does without votequorum.
                        if (e.error() != CsError.NOT_EXIST) {
                            throw e;
                        }
                    }
                }
                local = votes.info(0).nodeId();
            }
            if (extra == Extra.CLUSTER
                    && state.containsKey("quorum.device.net.host")
                    && Objects.toString(stats.get(HealthReport.ARBITER), "").isEmpty()) {
                stats.put(
                        HealthReport.ARBITER,
                        CmapValue.ofString(QdeviceSocket.connection(devicePid(), responses::onResponse)));
            }
            final long atNs = System.nanoTime();
            if (extra == Extra.CLUSTER) {
                final Set<Integer> gatun = new HashSet<>(nodes);
                gatun.removeIf(id -> !stats.containsKey(ConfigSummary.key(id)));
                final Set<Integer> responsive = collect(stats, MemberReport.HEALTH, gatun, HEALTH_TIMEOUT);
                collect(stats, MemberReport.LINKS, responsive, LINKS_TIMEOUT);
                // The local journal is evidence also if no member replies.
                final CmapValue journal = stats.get(MemberReport.JOURNAL.key(local));
                collect(stats, MemberReport.JOURNAL, responsive, LINKS_TIMEOUT);
                stats.computeIfAbsent(MemberReport.JOURNAL.key(local), _ -> journal);
            }
            final List<CpgIterationEntry> processes = groups == null ? List.of() : readGroups(state);
            return new EngineState(atNs, state, stats, ring, isQuorate, nodes, local, infos, processes);
        }

        /**
         * Returns the members of all groups, and adds the replicas' keys to the settings. If the engine refuses, the
         * snapshot has neither, because the keys alone would show all replicas as missing.
         */
        private List<CpgIterationEntry> readGroups(final Map<String, CmapValue> state) throws CsException {
            // Every connection is sent the ring changes, which would accumulate.
            groups.dispatch(Integer.MAX_VALUE, 0);
            try {
                final List<CpgIterationEntry> processes = groups.processes();
                state.putAll(read(settings, List.of(HealthReport.REPLICAS)));
                return processes;
            } catch (final CsException e) {
                // The user's quota of iterations is exhausted.
                if (e.error() != CsError.NO_MEMORY) {
                    throw e;
                }
                return List.of();
            }
        }

        /** Returns the process id of the corosync-qdevice among votequorum's clients, or 0. */
        private int devicePid() throws CsException {
            final String prefix = CLIENTS + "5.";
            for (final String key : statistics.keys(prefix)) {
                // The kernel keeps 15 characters of a process name.
                if (key.endsWith(".procname")
                        && statistics
                                .find(key)
                                .map(CmapValue::toString)
                                .orElse("")
                                .startsWith("corosync-qdevic")) {
                    return Integer.parseInt(key.substring(prefix.length()).replaceFirst("\\..*", ""));
                }
            }
            return 0;
        }

        private Map<String, CmapValue> readLinks(final Map<String, CmapValue> state) throws CsException {
            final Map<String, CmapValue> links = new HashMap<>();
            for (final String node : state.keySet()) {
                final boolean isId = node.startsWith("nodelist.node.") && node.endsWith(".nodeid");
                for (int link = 0; isId && link < EngineState.Link.COUNT_MAX; link++) {
                    final String prefix = "stats.knet.node" + state.get(node) + ".link" + link + '.';
                    for (final String name : LINK_STATISTICS) {
                        statistics.find(prefix + name).ifPresent(value -> links.put(prefix + name, value));
                        if (!links.containsKey(prefix + name)) {
                            break;
                        }
                    }
                }
            }
            return links;
        }

        /**
         * Replaces the reports of earlier queries, and returns the nodes that have replied. C corosync has no reports, and
         * {@code udp} and {@code udpu} have none of links.
         */
        private Set<Integer> collect(
                final SortedMap<String, CmapValue> stats,
                final MemberReport kind,
                final Set<Integer> nodes,
                final Duration limit)
                throws CsException {
            final Map<String, CmapValue> earlier = stats.subMap(kind.prefix(), kind.prefix() + Character.MAX_VALUE);
            final boolean isSupported =
                    earlier.values().stream().anyMatch(text -> !text.toString().isEmpty());
            earlier.clear();
            final Map<Integer, CmapValue> reports =
                    isSupported ? MemberReports.collect(settings, statistics, kind, nodes, limit) : Map.of();
            reports.forEach((id, report) -> stats.put(kind.key(id), report));
            return reports.keySet();
        }

        private void queryQuorum() throws CsException {
            members = null;
            CsError error = quorum.trackStart(Tracking.CURRENT);
            while (error == CsError.OK && members == null) {
                final int rc = quorum.dispatch(1, -1);
                error = rc < 0 ? CsError.of(-rc) : CsError.OK;
            }
            if (error != CsError.OK) {
                throw new CsException("quorum", error);
            }
        }

        private SortedMap<String, CmapValue> read(final Cmap map, final List<String> prefixes) throws CsException {
            final SortedMap<String, CmapValue> copy = new TreeMap<>();
            for (final String prefix : prefixes) {
                for (final String key : map.keys(prefix)) {
                    // The key may have disappeared because its client disconnected.
                    map.find(key).ifPresent(value -> copy.put(key, value));
                }
            }
            return copy;
        }

        @Override
        public void quorum(final boolean isNowQuorate, final RingId ringId, final int[] nodes) {
            isQuorate = isNowQuorate;
            ring = Optional.of(ringId);
            members = nodes;
        }

        @Override
        public void close() {
            closers.forEach(Runnable::run);
        }
    }
}
