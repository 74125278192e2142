package org.gatun.test.engines;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.gatun.test.hosts.BridgedNetwork;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.Debian13;
import org.gatun.test.hosts.Network;
import org.gatun.test.hosts.SwitchedNetwork;
import org.gatun.test.hosts.TestPrerequisite;

/**
 * A test cluster: a mix of engines on the hosts of a virtual network. Each node id equals its host's index.
 * {@link #close} tears everything down. Not thread-safe.
 */
public final class Cluster implements AutoCloseable {
    private static final int STARTS_MAX = 4;
    private static final AtomicInteger NEXT = new AtomicInteger();

    private final EngineMix mix;
    private final Network network;
    private final List<EngineUnderTest> engines = new ArrayList<>();
    private final List<CpgRecorderProcess> recorders = new ArrayList<>();

    /** Creates the hosts on a switched network, and the configuration files. {@link #start} starts the engines. */
    public Cluster(final EngineMix mix, final ClusterSettings settings, final long seed) {
        this(mix, settings, switched(mix, seed));
    }

    /** Creates a cluster on a kernel bridge, for measurements. It has no {@link #network()} for injecting faults. */
    public static Cluster bridged(final EngineMix mix, final ClusterSettings settings) {
        return on(BridgedNetwork::new, mix, settings);
    }

    /** Creates a cluster on the network that the factory returns for the number of hosts. */
    public static Cluster on(final IntFunction<Network> factory, final EngineMix mix, final ClusterSettings settings) {
        require(mix);
        return new Cluster(mix, settings, factory.apply(mix.size()));
    }

    private static SwitchedNetwork switched(final EngineMix mix, final long seed) {
        require(mix);
        return new SwitchedNetwork(mix.size(), seed, CPrograms.netSwitch());
    }

    private Cluster(final EngineMix mix, final ClusterSettings settings, final Network network) {
        this.mix = mix;
        this.network = network;
        final Path directory = CheckoutPaths.work(
                "cluster-" + ProcessHandle.current().pid() + "-" + NEXT.incrementAndGet() + "-" + mix);
        for (final int id : mix.nodeIds()) {
            engines.add(mix.kind(id)
                    .create(network.host(id), configuration(settings, directory, id), directory.resolve("node" + id)));
        }
    }

    private Path configuration(final ClusterSettings settings, final Path directory, final int id) {
        final Path nodeDirectory = directory.resolve("node" + id);
        final Path stateDirectory = nodeDirectory.resolve("state");
        try {
            Files.createDirectories(stateDirectory);
            return Files.writeString(
                    nodeDirectory.resolve("corosync.conf"),
                    settings.text(network.hosts(), stateDirectory) + mix.gatunSection(id));
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void require(final EngineMix mix) {
        final Set<TestPrerequisite> requirements =
                EnumSet.of(TestPrerequisite.ROOT, TestPrerequisite.NAMESPACES, TestPrerequisite.C_COROSYNC);
        mix.nodeIds().forEach(id -> requirements.add(mix.kind(id).requirement()));
        TestPrerequisite.require(requirements.toArray(new TestPrerequisite[0]));
    }

    /**
     * Starts all engines and waits until they form one quorate ring. Retries a few times if a
     * {@link KnownCorosyncCrash} crashes an engine, which also happens in pure C corosync rings.
     */
    public Cluster start() {
        for (int started = 1; ; started++) {
            engines.forEach(EngineUnderTest::start);
            try {
                awaitRing(mix.nodeIds());
                return this;
            } catch (final AssertionError e) {
                final String knownCrashes = knownCrashes();
                // Kill the engines here, because a caller that gets the exception has no cluster to close.
                engines.forEach(EngineUnderTest::kill);
                if (knownCrashes.isEmpty() || started == STARTS_MAX) {
                    throw e;
                }
                System.err.println("started again, " + mix + ": " + knownCrashes);
            }
        }
    }

    /** Describes the engines that a known bug of C corosync has crashed. */
    private String knownCrashes() {
        return engines.stream()
                .flatMap(
                        engine -> KnownCorosyncCrash.thatCrashed(engine).map(crash -> engine + " by " + crash).stream())
                .collect(Collectors.joining(", "));
    }

    public EngineMix mix() {
        return mix;
    }

    /** Returns the fault-injecting network. Only for a cluster that was created on a switched network. */
    public SwitchedNetwork network() {
        return (SwitchedNetwork) network;
    }

    /** Returns the network of a cluster created by {@link #bridged}. */
    public BridgedNetwork bridge() {
        return (BridgedNetwork) network;
    }

    public List<EngineUnderTest> engines() {
        return List.copyOf(engines);
    }

    public EngineUnderTest engine(final int nodeId) {
        return engines.get(nodeId - 1);
    }

    /** Replaces an engine that has exited with one of another kind, keeping its configuration, state and log. */
    public void replace(final int nodeId, final EngineKind kind) {
        engines.set(nodeId - 1, engine(nodeId).replacement(kind));
    }

    /** Makes all nodes use the corosync, libraries and applications of {@link Debian13}. Call before starting them. */
    public Cluster onDebian13() {
        final Path root = Debian13.root();
        engines.forEach(engine -> engine.setDistribution(root));
        return this;
    }

    /** Starts a recorder on a node and waits until it has joined its group. */
    public CpgRecorderProcess record(final int nodeId, final String group) {
        final CpgRecorderProcess recorder = new CpgRecorderProcess(engine(nodeId), group, this::diagnosis);
        recorders.add(recorder);
        recorder.await("ready ");
        return recorder;
    }

    /** Returns the output of quorumtool on a node, which must be running and not paused. */
    public Optional<QuorumStatus> status(final int nodeId) {
        return QuorumStatus.of(engine(nodeId));
    }

    /** Waits until each of these nodes reports one ring of exactly these nodes. Returns the ring id. */
    public String awaitRing(final Collection<Integer> nodeIds) {
        return awaitRing(nodeIds, Await.TIMEOUT);
    }

    /** Like {@link #awaitRing(Collection)}, with another timeout. */
    public String awaitRing(final Collection<Integer> nodeIds, final Duration timeout) {
        final Set<Integer> expected = new TreeSet<>(nodeIds);
        final List<String> rings = new ArrayList<>();
        Await.until(
                "one ring of the nodes " + expected,
                timeout,
                () -> {
                    for (final int id : expected) {
                        if (!engine(id).isRunning()) {
                            throw new AssertionError(engine(id) + " has ended\n" + diagnosis());
                        }
                    }
                    return ringProblem(expected, rings);
                },
                this::diagnosis);
        return rings.getFirst();
    }

    /** Returns why these nodes do not all currently report one ring of exactly these nodes, or empty if they do. */
    public Optional<String> ringProblem(final Collection<Integer> nodeIds) {
        return ringProblem(new TreeSet<>(nodeIds), new ArrayList<>());
    }

    private Optional<String> ringProblem(final Set<Integer> expected, final List<String> rings) {
        rings.clear();
        for (final int id : expected) {
            final Optional<QuorumStatus> status = status(id);
            if (status.isEmpty()
                    || !status.get().members().equals(expected)
                    || status.get().quorate() != expected.size() > mix.size() / 2) {
                return Optional.of("node " + id + " has " + status);
            }
            rings.add(status.get().ringId());
        }
        return rings.stream().distinct().count() == 1 ? Optional.empty() : Optional.of("ring ids " + rings);
    }

    /** Waits until an engine has logged a line that contains the text, in any of its runs. */
    public void awaitLog(final EngineUnderTest engine, final String text) {
        Await.untilTrue(
                engine + " logs: " + text,
                () -> engine.log().stream().anyMatch(line -> line.contains(text)),
                this::diagnosis);
    }

    /** Returns the last log lines of all nodes and the last reports of all recorders. */
    public String diagnosis() {
        final StringBuilder text = new StringBuilder();
        for (final EngineUnderTest engine : engines) {
            text.append("---- ")
                    .append(engine)
                    .append(", last log lines:\n")
                    .append(engine.lastLogLines(30))
                    .append('\n');
        }
        for (final CpgRecorderProcess recorder : recorders) {
            text.append("---- ")
                    .append(recorder)
                    .append(", last reports:\n")
                    .append(recorder.lastReports())
                    .append('\n');
        }
        return text.toString();
    }

    /** Kills recorders and engines and removes the hosts. Fails if the virtual network malfunctioned. */
    @Override
    public void close() {
        recorders.forEach(CpgRecorderProcess::close);
        engines.stream().filter(EngineUnderTest::isRunning).forEach(EngineUnderTest::kill);
        try {
            network.check();
        } finally {
            network.close();
        }
    }
}
