package org.gatun.testkit;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.gatun.Gatun;
import org.gatun.sim.cluster.SimCluster;
import org.gatun.sim.cluster.SimHost;
import org.gatun.sim.cluster.SimObserver;
import org.gatun.sim.plan.ClusterPlan;
import org.gatun.sim.plan.Fault;
import org.gatun.sim.plan.FaultKind;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link SimCluster} on its own thread. Virtual time advances as fast as {@link System#nanoTime}, except after a
 * fault, when it runs ahead until the rings have formed, and under overload, when it falls behind. Thread-safe: the simulator is confined to that thread.
 */
final class Simulation {
    /** The longest virtual time until the rings have formed. A node that fails repeatedly is readmitted late. */
    private static final long SETTLE_MAX_MS = TimeUnit.MINUTES.toMillis(10);
    /** The most virtual time that passes after a sleep. Under overload, catching up with all of it would never end. */
    private static final long CATCH_UP_MAX_NS = TimeUnit.MILLISECONDS.toNanos(2);

    final EngineLog log = new EngineLog();

    private final SimCluster cluster;
    private final Map<Integer, NodeDisk> disks = new ConcurrentHashMap<>();
    private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
    /** Completes when the thread has released the engines. */
    private final CompletableFuture<Void> terminated = new CompletableFuture<>();
    /** The first failure of a program or an engine. */
    private final AtomicReference<@Nullable AssertionError> failure = new AtomicReference<>();
    /** The application of each node that has not crashed. Written only by the simulation's thread. */
    private final Map<Integer, Application> applications = new ConcurrentHashMap<>();

    // The remaining fields are confined to the simulation's thread.
    private final List<Fault> cuts = new ArrayList<>();
    private final Map<Integer, Fault> pauses = new HashMap<>();
    private boolean isSkipping;
    private boolean isClosed;

    /** Starts the thread. All hosts are down until they {@link #boot}. */
    Simulation(final int nodes) {
        cluster = new SimCluster(new ClusterPlan(1, nodes), ClusterPlan.Revision.FIRST, SimObserver.NONE);
        Thread.ofPlatform().name("gatun-testkit").daemon().start(() -> log.capture(this::run));
    }

    private void run() {
        try {
            long lastNs = System.nanoTime();
            while (!isClosed) {
                final long sleepNs = cluster.runUntil(cluster.nowNs()) - cluster.nowNs();
                Runnable task = tasks.poll(sleepNs, TimeUnit.NANOSECONDS);
                final long nowNs = System.nanoTime();
                final long stepNs = Math.min(nowNs - lastNs - CATCH_UP_MAX_NS, sleepNs) + CATCH_UP_MAX_NS;
                lastNs = nowNs;
                cluster.runUntil(cluster.nowNs() + stepNs);
                cluster.discardHistory();
                for (; task != null; task = tasks.poll()) {
                    task.run();
                }
            }
        } catch (final InterruptedException | RuntimeException | Error e) {
            fail("the simulated cluster has failed", e);
        } finally {
            applications.values().forEach(application -> application.server.crash());
            cluster.close();
            terminated.complete(null);
        }
    }

    /** Runs a task on the simulation's thread, and returns its result or throws its exception. */
    private <T> T call(final Supplier<T> task) {
        final CompletableFuture<T> result = CompletableFuture.supplyAsync(task, tasks::add);
        try {
            CompletableFuture.anyOf(result, terminated).join();
            if (!result.isDone()) {
                throw new IllegalStateException("the cluster has stopped", failure.get());
            }
            return result.join();
        } catch (final CompletionException e) {
            // Throw on this thread, so that the stack trace shows the line of the test.
            if (e.getCause() instanceof final IllegalStateException misuse) {
                throw new IllegalStateException(misuse.getMessage(), misuse);
            }
            throw new AssertionError(e.getMessage(), e.getCause());
        }
    }

    /** Changes the cluster on the simulation's thread, and skips time until the rings have formed. */
    private void change(final Runnable action) {
        call(() -> {
            action.run();
            settle();
            return true;
        });
    }

    /** Skips time. Requests wait meanwhile, because a busy client would make each skipped second take minutes. */
    private void settle() {
        isSkipping = true;
        try {
            cluster.await(
                    "a ring in each partition",
                    cluster.nowMs() + SETTLE_MAX_MS,
                    () -> partitions().stream().allMatch(SimCluster::isOneRing));
        } finally {
            isSkipping = false;
            cluster.hosts().forEach(SimHost::wake);
        }
    }

    /** Groups the running hosts by the side of each cut on which they are. */
    private Collection<List<SimHost>> partitions() {
        return cluster.hosts().stream()
                .filter(SimHost::runs)
                .collect(Collectors.groupingBy(host ->
                        cuts.stream().map(cut -> cut.separates(1, host.id)).toList()))
                .values();
    }

    /** Returns the application of a node that has not crashed. */
    Application application(final int node) {
        final Application application = applications.get(node);
        if (application == null) {
            throw new IllegalStateException("node " + node + " has crashed, and needs a restart");
        }
        return application;
    }

    /** Starts those of the hosts that are down. */
    void boot(final int... nodes) {
        change(() -> {
            for (final int node : nodes) {
                applications.computeIfAbsent(node, _ -> start(cluster.host(node)));
            }
        });
    }

    private Application start(final SimHost host) {
        final MemoryServer server = new MemoryServer(() -> tasks.add(host::wake), () -> isSkipping);
        host.serve(server, server::onEngineStopped);
        host.start();
        return new Application(host.id, server, disk(host.id), this::fail);
    }

    NodeDisk disk(final int node) {
        return disks.computeIfAbsent(node, _ -> new NodeDisk());
    }

    /** Returns whether a node's engine runs and its disk works. */
    boolean isHealthy(final int node) {
        return disk(node).state() == NodeDisk.State.WORKING
                && call(() -> cluster.host(node).runs());
    }

    void partition(final Set<Integer> side) {
        final List<Fault.Path> paths =
                Fault.paths(cluster.plan().nodes(), (from, to) -> side.contains(from) != side.contains(to));
        change(() -> cuts.add(cluster.begin(Fault.ofPaths(FaultKind.CUT, paths, 0, 0))));
    }

    void heal() {
        change(() -> {
            cuts.forEach(cluster::end);
            cuts.clear();
        });
    }

    void crash(final int node) {
        final Application application = applications.get(node);
        if (application != null) {
            try {
                change(() -> {
                    if (applications.remove(node, application)) {
                        application.server.crash();
                        stopEngine(node, FaultKind.CRASH);
                    }
                });
            } finally {
                application.stop();
            }
        }
    }

    void kill(final Gatun connection) {
        if (applications.values().stream().noneMatch(application -> application.kill(connection))) {
            throw new IllegalArgumentException("the connection is not one of a running node of this cluster");
        }
    }

    void restartEngine(final int node) {
        change(() -> {
            application(node);
            stopEngine(node, FaultKind.KILL);
            settle();
            cluster.host(node).start();
        });
    }

    private void stopEngine(final int node, final FaultKind kind) {
        endPause(node);
        if (cluster.host(node).runs()) {
            cluster.begin(Fault.ofNode(kind, node, 0));
        }
    }

    void pause(final int node) {
        change(() -> {
            if (!cluster.host(node).runs()) {
                throw new IllegalStateException("node " + node + " is down or paused already");
            }
            pauses.put(node, cluster.begin(Fault.ofNode(FaultKind.PAUSE, node, 0)));
        });
    }

    void resume(final int node) {
        change(() -> {
            if (!endPause(node)) {
                throw new IllegalStateException("node " + node + " is not paused");
            }
        });
    }

    private boolean endPause(final int node) {
        final Fault pause = pauses.remove(node);
        if (pause != null) {
            cluster.end(pause);
        }
        return pause != null;
    }

    /** Returns the state of each node, on a new line. */
    String describe() {
        return call(() -> cluster.hosts().stream().map(host -> "\n" + host).collect(Collectors.joining()));
    }

    private void fail(final String message, final Throwable cause) {
        failure.compareAndSet(null, new AssertionError(message + ": " + cause, cause));
    }

    void throwIfFailed() {
        final AssertionError first = failure.get();
        if (first != null) {
            throw first;
        }
    }

    /** Stops the engines and the applications. */
    void close() {
        tasks.add(() -> isClosed = true);
        terminated.join();
        applications.values().forEach(Application::stop);
    }
}
