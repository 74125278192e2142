package org.gatun.embedded;

import java.util.concurrent.CompletionStage;
import org.gatun.Gatun;
import org.gatun.GatunException;
import org.gatun.engine.runtime.EmbeddedEngine;
import org.gatun.ipc.api.ClientEndpoint;

/**
 * A cluster node embedded in this process. It interoperates with C corosync and the Gatun daemon.
 * {@snippet :
 * try (GatunEngine engine = GatunEngine.builder().node(1, "10.0.0.1").node(2, "10.0.0.2").self(1).key(key).start();
 *      Gatun gatun = engine.connect()) {
 *     gatun.quorum().await();
 * }
 * }
 *
 * <p>The engine runs on its own daemon threads, which never block on the application. One process can run several
 * engines, as different nodes or in different clusters. The engine logs through SLF4J with one logger for each subsystem
 * ({@code org.gatun.engine.TOTEM}, {@code org.gatun.engine.CPG} …). It never exits the process or changes its priority, signal handling or memory
 * settings. It starts one small companion process, which tells the other nodes if this one is killed.
 *
 * <p>If the engine is still open when the JVM shuts down, as after SIGTERM or {@link System#exit}, a shutdown hook stops the jobs of its
 * stores, releases their locks, and leaves the ring; see {@link GatunEngineBuilder#withoutShutdownHook}. Thread-safe.
 */
public final class GatunEngine implements AutoCloseable {
    private final EmbeddedEngine engine;

    GatunEngine(final EmbeddedEngine engine) {
        this.engine = engine;
    }

    /** Returns a builder for configuring the cluster and choosing the local node. */
    public static GatunEngineBuilder builder() {
        return new GatunEngineBuilder();
    }

    /**
     * Connects to this engine in-process, without a socket. Waits up to ten seconds for a ring, which at first may
     * contain only this node; see {@link org.gatun.ClusterQuorum#await}.
     *
     * @return a connection that the caller must close. It closes automatically when the engine stops
     * @throws GatunException TRY_AGAIN if no ring has formed yet; BAD_HANDLE if the engine has stopped
     */
    public Gatun connect() {
        return Gatun.builder().endpoint(endpoint()).connect();
    }

    /**
     * Returns this engine's endpoint, for {@link org.gatun.GatunBuilder#endpoint} and the {@code org.gatun.client}
     * classes.
     */
    public ClientEndpoint endpoint() {
        return engine.endpoint();
    }

    /** Returns the local node id, unsigned. */
    public int nodeId() {
        return engine.nodeId();
    }

    /**
     * Returns a stage that completes when the engine has stopped and released its resources. It completes normally
     * after {@link #close} or a shutdown by {@code corosync-cfgtool}, and exceptionally if the engine failed or another
     * node killed it. Dependent actions must not block.
     */
    public CompletionStage<Void> terminated() {
        return engine.terminated();
    }

    /** Leaves the cluster, which takes up to half a second, and releases all threads, sockets and files. Idempotent. */
    @Override
    public void close() {
        engine.close();
    }
}
