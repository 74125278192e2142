package org.gatun.test.chaos;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.gatun.test.engines.AuxiliaryDaemon;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.Compilers;
import org.gatun.test.engines.EngineKind;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.engines.QuorumWriterProcess;
import org.gatun.test.hosts.SwitchPort;

/** A real ring with a writer on each node, on which trials run one after another. Not thread-safe. */
final class WriteRing implements FaultRunner.Ring, AutoCloseable {
    private static final int WRITES_PER_SECOND = 20;

    /** The one-way delay. It widens the races, and keeps a rotating token from using a whole CPU. */
    private static final long DELAY_NS = TimeUnit.MILLISECONDS.toNanos(2);

    private static final long POLL_MS = 100;

    /** So short that the arbiter gives up a paused node in some trials, and still waits for it in others. */
    private static final int DEVICE_TIMEOUT_MS = 2500;

    private final NetDevice device;
    private final List<AuxiliaryDaemon> deviceClients = new ArrayList<>();
    private final Cluster cluster;
    private final FaultRunner runner;
    private final List<QuorumWriterProcess> writers = new ArrayList<>();
    private final WriteHistory unsettled;

    /** Creates the hosts, with an arbiter unless the device is {@code null}. {@link #start} starts the engines. */
    WriteRing(
            final EngineKind engine,
            final int nodes,
            final int tokenMs,
            final List<String> totemLines,
            final NetDevice device,
            final Compilers compilers) {
        this.device = device;
        cluster = new Cluster(
                new EngineMix(String.valueOf(engine.letter()).repeat(nodes) + (device == null ? "" : "C")),
                ClusterSettings.DEFAULT
                        .withTransport(ClusterTransport.KNET_IPV4)
                        .withTokenMs(tokenMs)
                        .with(List.of("token_coefficient: 0"))
                        .with(totemLines),
                0);
        compilers.applyTo(cluster);
        runner = new FaultRunner(cluster.network(), SwitchPort.UNLIMITED, this);
        unsettled = WriteHistory.of(nodes);
    }

    /** Starts the engines and the writers, and waits until all writers receive the same writes. */
    void start() {
        cluster.network().setFaults(link -> link.withDelay(DELAY_NS));
        final List<EngineUnderTest> engines =
                cluster.engines().subList(0, unsettled.reports().size());
        if (device == null) {
            cluster.start();
        } else {
            device.startArbiter(cluster, DEVICE_TIMEOUT_MS);
            engines.forEach(EngineUnderTest::start);
            cluster.awaitRing(engines.stream().map(EngineUnderTest::nodeId).toList());
            engines.forEach(engine -> deviceClients.add(NetDevice.startClient(engine)));
        }
        engines.forEach(engine -> writers.add(new QuorumWriterProcess(engine, WRITES_PER_SECOND, cluster::diagnosis)));
        settle();
    }

    /**
     * Injects the faults, waits for a ring of all nodes, and returns what the writers have reported since the last trial.
     *
     * @throws IllegalStateException if a process has exited, or the ring has not recovered
     */
    WriteHistory run(final WriteTrial trial) {
        runner.run(trial.faults(), RingProbe.nowMs());
        return settle();
    }

    /** Returns the directory with the engines' logs. */
    Path directory() {
        return cluster.engine(1).configuration().getParent().getParent();
    }

    /** Returns the reports that no trial has returned. */
    WriteHistory unsettled() {
        for (int i = 0; i < writers.size(); i++) {
            unsettled.reports().get(i).addAll(writers.get(i).takeReports());
        }
        return unsettled;
    }

    private WriteHistory settle() {
        final List<Integer> lengths = unsettled().lengths();
        final long deadlineMs = RingProbe.nowMs() + Await.TIMEOUT.toMillis();
        for (final AuxiliaryDaemon client : deviceClients) {
            while (!NetDevice.isConnected(client)) {
                if (FaultRunner.sleepUntil(RingProbe.nowMs() + POLL_MS) >= deadlineMs) {
                    throw new IllegalStateException("a quorum device has not connected to the arbiter");
                }
            }
        }
        while (FaultRunner.sleepUntil(RingProbe.nowMs() + POLL_MS) < deadlineMs) {
            final Optional<WriteHistory> settled = unsettled().removeSettled(lengths);
            if (settled.isPresent()) {
                return settled.get();
            }
            for (final QuorumWriterProcess writer : writers) {
                if (!writer.isAlive()) {
                    throw new IllegalStateException("the " + writer + " has exited");
                }
            }
        }
        throw new IllegalStateException("no write reached all nodes within " + Await.TIMEOUT.toSeconds() + " s");
    }

    /** Pauses the whole host. The writer runs whenever its engine does. */
    @Override
    public Runnable begin(final ScheduledFault fault) {
        final QuorumWriterProcess writer = writers.get(fault.nodes().getFirst() - 1);
        final EngineUnderTest engine = writer.engine();
        engine.pause();
        writer.pause();
        final Runnable resumeDevice = PacemakerRing.suspend(
                device == null
                        ? List.of()
                        : deviceClients.get(engine.nodeId() - 1).processes());
        return () -> {
            resumeDevice.run();
            writer.resume();
            engine.resume();
        };
    }

    @Override
    public void close() {
        writers.forEach(QuorumWriterProcess::close);
        cluster.close();
    }
}
