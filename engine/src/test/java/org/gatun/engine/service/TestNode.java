package org.gatun.engine.service;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.journal.VoteCount;
import org.gatun.engine.service.stats.StatisticsMap;
import org.gatun.engine.worker.BlockingTaskExecutor;
import org.gatun.ipc.api.CsError;

/** The services of one node on a {@link TestRing}, with a fake engine that records control calls. */
public final class TestNode implements NodeDirectory, EngineControl, LogControl {
    private final TestRing.Node ring;
    private final FakeClientRegistry clients = new FakeClientRegistry();
    private final ConfigMap config = new ConfigMap();
    private final StatisticsMap statistics = new StatisticsMap();
    private final ServiceManager manager;
    private final List<String> control = new ArrayList<>();
    private final ArrayDeque<Consumer<Reload>> reloads = new ArrayDeque<>();
    private final Map<Integer, String> expectedExits = new HashMap<>();
    private int[] successors = {};
    private String incompleteAddressChange = "";
    private long nowNs;
    private boolean isInMixedRing;

    public TestNode(final TestRing ring, final int nodeId, final Service... services) {
        this.ring = ring.add(nodeId);
        this.manager = new ServiceManager(this.ring, clients, config, this, this, statistics, () -> nowNs);
        this.ring.listener(manager);
        for (final Service service : services) {
            manager.load(service);
        }
    }

    /** Sets the clock and fires the expired timers. */
    public void doWork(final long timeNs) {
        nowNs = timeNs;
        manager.timers().advance(nowNs);
    }

    public TestRing.Node ring() {
        return ring;
    }

    public FakeClientRegistry clients() {
        return clients;
    }

    public ConfigMap config() {
        return config;
    }

    public StatisticsMap statistics() {
        return statistics;
    }

    public ServiceManager manager() {
        return manager;
    }

    /** Returns the recorded {@link EngineControl} calls. */
    public List<String> control() {
        return control;
    }

    /** Connects a client and fails the test if the dispatcher rejects it. */
    public TestConnection connect(final int serviceId, final int pid) {
        return connect(serviceId, new TestConnection(pid));
    }

    public TestConnection connect(final int serviceId, final TestConnection client) {
        final int result = manager.dispatcher().accept(serviceId, 0, 0);
        if (result != ClientRequestDispatcher.ACCEPTED) {
            throw new AssertionError("refused: " + result);
        }
        manager.dispatcher().connected(serviceId, client);
        return client;
    }

    /** Submits a request. Any response is recorded in the client. */
    public void request(final int serviceId, final TestConnection client, final MemorySegment request) {
        final MemorySegment copy = Arena.ofAuto().allocate(request.byteSize() + 3);
        MemorySegment.copy(request, 0, copy, 3, request.byteSize());
        manager.dispatcher().request(serviceId, client, copy, 3, (int) request.byteSize());
    }

    /** Submits a request and returns its response. */
    public MemorySegment call(final int serviceId, final TestConnection client, final MemorySegment request) {
        request(serviceId, client, request);
        return client.response();
    }

    @Override
    public String describe(final int nodeId) {
        return "r(0) ip(10.77.0." + nodeId + ") ";
    }

    @Override
    public List<InetAddress> addresses(final int nodeId) {
        try {
            return nodeId > 9 ? List.of() : List.of(InetAddress.getByAddress(new byte[] {10, 77, 0, (byte) nodeId}));
        } catch (final UnknownHostException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public List<Interface> interfaces() {
        return List.of(new Interface("0 10.77.0." + ring.localNodeId(), "OK"));
    }

    @Override
    public Status status(final int nodeId, final boolean isMember) {
        return nodeId > 9
                ? null
                : new Status(
                        /* reachable= */ true,
                        List.of(new Link(
                                0,
                                /* enabled= */ true,
                                /* connected= */ true,
                                /* dynamicallyConnected= */ false,
                                1410,
                                "10.77.0." + nodeId,
                                "")));
    }

    @Override
    public BlockingTaskExecutor background(final String name) {
        return (work, whenFailed) -> work.get().run();
    }

    @Override
    public Path stateDirectory() {
        final String directory = config.getString("system.state_dir");
        return directory == null ? null : Path.of(directory);
    }

    @Override
    public int tokenTimeoutMs() {
        return 3000;
    }

    @Override
    public boolean isEvicted() {
        return false;
    }

    @Override
    public boolean supportsSafeDelivery() {
        return !isInMixedRing;
    }

    /** Makes the services follow the rules for a ring with a C member. */
    public void assumeMixedRing() {
        isInMixedRing = true;
    }

    @Override
    public void synchronised() {
        control.add("synchronised");
    }

    @Override
    public void expectExit(final int nodeId, final String reason) {
        expectedExits.put(nodeId, reason);
    }

    /** Returns why the services expect other nodes to exit. */
    public Map<Integer, String> expectedExits() {
        return expectedExits;
    }

    @Override
    public void votesCounted(final VoteCount count) {}

    @Override
    public void shutDown(final int exitStatus, final String reason) {
        control.add("shut down " + exitStatus);
    }

    @Override
    public void exitNow(final int exitStatus, final String reason) {
        control.add("exit now " + exitStatus);
    }

    @Override
    public void reload(final Consumer<Reload> whenDone) {
        control.add("reload");
        reloads.add(whenDone);
    }

    /** Completes the oldest pending reload. */
    public void completeReload(final Reload result) {
        reloads.remove().accept(result);
    }

    /** Makes the node behave as if a reload had removed it, and left the given nodes. */
    public void removeInFavourOf(final int... nodeIds) {
        successors = nodeIds;
    }

    public void setIncompleteAddressChange(final String change) {
        incompleteAddressChange = change;
    }

    @Override
    public String incompleteAddressChange() {
        return incompleteAddressChange;
    }

    @Override
    public int[] successors() {
        return successors;
    }

    @Override
    public void switchCrypto(final CryptoPhase phase) {
        control.add("crypto " + phase);
    }

    @Override
    public LogControl logs() {
        return this;
    }

    @Override
    public void flushLogs(final Runnable next) {
        control.add("flush logs");
        next.run();
    }

    @Override
    public void dumpFlightData() {
        control.add("dump flight data");
    }

    @Override
    public void dumpState(final ConfigMap keys, final StatisticsMap values) {
        control.add("dump state");
    }

    @Override
    public void afterDump(final Runnable next) {
        control.add("after dump");
        next.run();
    }

    @Override
    public void reopenLogs(final Consumer<CsError> result) {
        control.add("reopen logs");
        result.accept(CsError.OK);
    }
}
