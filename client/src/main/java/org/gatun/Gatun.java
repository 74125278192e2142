package org.gatun;

import java.time.Duration;
import java.util.ServiceLoader;

/**
 * An application's connection to the cluster, and the entry point of this library.
 * {@snippet :
 * try (Gatun gatun = Gatun.connect();
 *      Group chat = gatun.join("chat", (from, text) -> System.out.println(from + ": " + UTF_8.decode(text)))) {
 *     chat.send("hello");
 *     chat.awaitClosed();
 * }
 * }
 *
 * <p>Events are delivered on a daemon thread owned by the library or, with {@link GatunBuilder#pollByCaller}, inside
 * {@link #poll}.
 *
 * <p>The connection survives an engine restart: the library reconnects as soon as an engine is running, rejoins all
 * groups and restores all watches. {@link View#gap} reports what a group may have missed. The exception is an embedded
 * engine, whose connections close when it stops. Thread-safe.
 *
 * <p>For the status of nodes and links, a reload or a shutdown, use {@link org.gatun.client.Cfg}.
 */
public interface Gatun extends AutoCloseable {
    /**
     * Connects to the local engine, which may be Gatun or C corosync. Waits up to ten seconds for the engine to start.
     * The environment variable {@code GATUN_IPC_NAME_SUFFIX} selects one of several. For development, {@code gatun dev} runs one.
     *
     * @throws GatunException LIBRARY if no engine is running; TRY_AGAIN if it has not formed a ring yet; ACCESS if this
     *     user is not allowed to connect
     * @throws UnsupportedOperationException unless this is Linux on x86-64 or aarch64
     */
    static Gatun connect() {
        return builder().connect();
    }

    /** Returns a builder for connecting with options other than the defaults of {@link #connect()}. */
    static GatunBuilder builder() {
        return ServiceLoader.load(GatunBuilder.class, GatunBuilder.class.getClassLoader())
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(
                        "META-INF/services/org.gatun.GatunBuilder of the gatun-client jar is not on the class path"));
    }

    /**
     * Joins a process group. Blocks until this process is a member and the listener has received the first view. A
     * {@link StatefulListener} has only received {@link GroupListener#onJoin} by then.
     *
     * @param name the group name, at most 128 bytes in UTF-8
     * @throws GatunException EXIST if this process is already a member; NAME_TOO_LONG if the name is too long;
     *     TRY_AGAIN, LIBRARY or TIMEOUT if no ring was available in time; INTERRUPT if interrupted
     */
    default Group join(final String name, final GroupListener listener) {
        return join(name, DeliveryGuarantee.AGREED, listener);
    }

    /**
     * Joins a group like {@link #join(String, GroupListener)}, and requests a delivery guarantee for the messages that
     * this process sends. {@link Group#deliveryGuarantee} returns the guarantee in effect.
     */
    Group join(String name, DeliveryGuarantee guarantee, GroupListener listener);

    /**
     * Starts a replica of a replicated state machine, one per node. Blocks until it has received the state of the
     * reachable replicas, or knows that they have none. Needs the artifact {@code gatun-replica} at run time.
     *
     * <p>{@link Replica#initialize} creates a state once every configured node has a replica. After that, commands are
     * committed while a majority of those nodes hold the state.
     *
     * @param name the state's name; its group is named {@code replica.} followed by this name
     * @param machine the state machine in its initial state, which must be the same on all replicas. Pass a new one to
     *     each call, even after a failure: a call into the former one may still be running
     * @throws GatunException FAILED_OPERATION if the state transfer or the state machine fails, or
     *     {@code java.io.tmpdir} is not writable; NOT_SUPPORTED if this node runs C corosync; see also {@link #join}
     * @throws IllegalStateException if called from a listener, or if {@code gatun-replica} is missing
     */
    default Replica replicate(final String name, final StateMachine machine) {
        return replicate(name, machine, ReplicaOptions.defaults());
    }

    /**
     * Starts a replica like {@link #replicate(String, StateMachine)}, with custom settings.
     *
     * @throws GatunException additionally TIMEOUT after the {@linkplain ReplicaOptions#withStartTimeout start timeout};
     *     FAILED_OPERATION if the directory is not writable, in use, damaged, missing, outdated, or that of another
     *     replica, node or cluster
     */
    Replica replicate(String name, StateMachine machine, ReplicaOptions options);

    /** Returns access to the quorum state and votes of the local partition. */
    ClusterQuorum quorum();

    /**
     * Returns the engine's key-value store (cmap), which holds its configuration, its runtime state and application
     * keys.
     */
    Keys keys();

    /**
     * Dispatches events to listeners and watchers on the calling thread. For applications with their own event loop;
     * see {@link GatunBuilder#pollByCaller}.
     *
     * @param timeout how long to wait for the first event, or zero not to wait. An event caused by a ring change may
     *     take up to a second, until the votes have been counted
     * @return the number of events dispatched; 0 on timeout or after {@link #wakeup}
     * @throws IllegalStateException if another thread is polling, including the library's own, or if called from a
     *     listener
     * @throws GatunException BAD_HANDLE if this connection is closed
     */
    int poll(Duration timeout);

    /**
     * Makes the blocked {@link #poll} call, or else the next one, return immediately. May be called from any thread.
     * An interrupt does not end a poll.
     */
    void wakeup();

    /**
     * Leaves all groups and closes all watches. No listener is called afterwards, but a call in progress completes.
     * Idempotent. May be called from any thread, including from a listener.
     */
    @Override
    void close();
}
