package org.gatun.session;

import java.time.Duration;
import java.util.Objects;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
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
import org.gatun.spi.ReplicaProvider;

/** The implementation of {@link Gatun}, on top of any {@link EnginePort}. */
public final class Session implements Gatun {
    private final Connector connector;
    private final EventLoop loop;
    private final long connectTimeoutNs;
    private final SessionKeys keys;
    private final SessionQuorum quorum;
    private final SessionNodes nodes;
    /** One session for each replica, so that neither a replica nor a listener can delay the other. */
    private final Set<Session> replicaSessions = ConcurrentHashMap.newKeySet();

    private Session(final Connector connector, final long connectTimeoutNs, final boolean isPolledByCaller)
            throws CsException {
        this.connector = connector;
        loop = new EventLoop(connector.open(), !isPolledByCaller);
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
     * @param connector opens a new engine port for the session and for each replica. The port is closed with
     *     them, or if no engine becomes available
     * @param connectTimeout how long calls wait for an engine
     */
    public static Gatun start(
            final Connector connector, final Duration connectTimeout, final boolean isPolledByCaller) {
        return open(connector, nanos(connectTimeout), isPolledByCaller);
    }

    private static Session open(
            final Connector connector, final long connectTimeoutNs, final boolean isPolledByCaller) {
        final Session session;
        try {
            session = new Session(connector, connectTimeoutNs, isPolledByCaller);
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
        return TimeUnit.NANOSECONDS.convert(duration);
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
        loop.checkNotInListener();
        final ReplicaProvider provider = ServiceLoader.load(ReplicaProvider.class, Session.class.getClassLoader())
                .findFirst()
                .orElseThrow(() ->
                        new IllegalStateException("replicated state needs org.gatun:gatun-replica, which is missing"));
        if (loop.dependsOnCaller()) {
            return provider.start(this, loop, name, machine, rule, () -> {});
        }
        final Session own = open(connector, connectTimeoutNs, false);
        final Runnable release = () -> {
            own.close();
            replicaSessions.remove(own);
        };
        replicaSessions.add(own);
        try {
            loop.checkOpen();
            return provider.start(own, own.loop, name, machine, rule, release);
        } catch (final RuntimeException | Error e) {
            release.run();
            throw e;
        }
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
        replicaSessions.forEach(Session::close);
        keys.close();
        nodes.close();
    }
}
