package org.gatun.session;

import java.time.Duration;
import java.util.Objects;
import org.gatun.ClusterNodes;
import org.gatun.ClusterQuorum;
import org.gatun.DeliveryGuarantee;
import org.gatun.Gatun;
import org.gatun.Group;
import org.gatun.GroupListener;
import org.gatun.Keys;
import org.gatun.PartitionPolicy;
import org.gatun.Replica;
import org.gatun.StateMachine;
import org.gatun.client.CsException;
import org.gatun.replica.GroupReplica;

/** The implementation of {@link Gatun}, on top of any {@link EnginePort}. */
public final class Session implements Gatun {
    private final EventLoop loop;
    private final long connectTimeoutNs;
    private final SessionKeys keys;
    private final SessionQuorum quorum;
    private final SessionNodes nodes;

    private Session(final EnginePort engine, final long connectTimeoutNs, final boolean isPolledByCaller) {
        loop = new EventLoop(engine, !isPolledByCaller);
        this.connectTimeoutNs = connectTimeoutNs;
        keys = new SessionKeys(loop, new RetryPolicy(connectTimeoutNs));
        quorum = new SessionQuorum(loop, new RetryPolicy(connectTimeoutNs));
        nodes = new SessionNodes(loop, new RetryPolicy(connectTimeoutNs), keys);
    }

    /** Opens the connection to an engine. */
    public interface Connector {
        EnginePort open() throws CsException;
    }

    /**
     * Starts a session once an engine is available.
     *
     * @param connector opens the engine port, which is closed with the session, or if no engine becomes available
     * @param connectTimeout how long calls wait for an engine
     */
    public static Gatun start(
            final Connector connector, final Duration connectTimeout, final boolean isPolledByCaller) {
        final Session session;
        try {
            session = new Session(connector.open(), nanos(connectTimeout), isPolledByCaller);
        } catch (final CsException e) {
            throw ErrorTranslator.of("connect", e);
        }
        try {
            session.keys.awaitEngine();
        } catch (final RuntimeException e) {
            session.close();
            throw e;
        }
        session.loop.start();
        return session;
    }

    /** Converts like {@link Duration#toNanos}, but saturates at {@code Long.MAX_VALUE}. */
    static long nanos(final Duration duration) {
        return duration.compareTo(Duration.ofNanos(Long.MAX_VALUE)) < 0 ? duration.toNanos() : Long.MAX_VALUE;
    }

    @Override
    public Group join(final String name, final DeliveryGuarantee delivery, final GroupListener listener) {
        final JoinedGroup group = new JoinedGroup(
                loop,
                keys,
                quorum.groupWatch(),
                name,
                Objects.requireNonNull(delivery),
                Objects.requireNonNull(listener));
        group.start("join group " + name, connectTimeoutNs);
        return group;
    }

    @Override
    public Replica replicate(final String name, final StateMachine machine, final PartitionPolicy rule) {
        return GroupReplica.start(this, loop, "replica." + name, machine, rule);
    }

    @Override
    public ClusterQuorum quorum() {
        return quorum;
    }

    @Override
    public Keys keys() {
        return keys;
    }

    @Override
    public ClusterNodes nodes() {
        return nodes;
    }

    @Override
    public int poll(final Duration timeout) {
        return loop.poll(nanos(timeout));
    }

    @Override
    public void wakeup() {
        loop.wakeup();
    }

    @Override
    public void close() {
        loop.close();
        keys.close();
        nodes.close();
    }
}
