package org.gatun.impl;

import java.time.Duration;
import java.util.Deque;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.gatun.ClusterQuorum;
import org.gatun.DeliveryGuarantee;
import org.gatun.Gatun;
import org.gatun.Group;
import org.gatun.GroupListener;
import org.gatun.Keys;
import org.gatun.Replica;
import org.gatun.ReplicaOptions;
import org.gatun.StateMachine;
import org.gatun.ipc.api.ClientEndpoint;
import org.gatun.spi.DiskGate;
import org.gatun.spi.FullHeap;
import org.gatun.spi.Mailbox;
import org.gatun.spi.ReplicaProvider;

/** The implementation of {@link Gatun}. */
public final class DefaultGatun implements Gatun, Mailbox.Provider {
    private final Supplier<EventPoller> pollers;
    private final EventLoop loop;
    private final DefaultKeys keys;
    private final DefaultClusterQuorum quorum;
    /** One instance for each replica, so that no listener can delay the replication protocol. */
    private final Set<DefaultGatun> replicaInstances = ConcurrentHashMap.newKeySet();
    /** The open mailboxes, newest first. */
    private final Deque<JoinedMailbox> mailboxes = new ConcurrentLinkedDeque<>();
    /** The replica that this instance serves, once it has started, or {@code null}. */
    private volatile Replica replica;

    private DefaultGatun(
            final EngineAccess engine, final Supplier<EventPoller> pollers, final boolean isPolledByCaller) {
        this.pollers = pollers;
        loop = new EventLoop(engine, pollers.get(), !isPolledByCaller);
        keys = new DefaultKeys(loop);
        quorum = new DefaultClusterQuorum(loop);
    }

    /**
     * Starts an instance once an engine is available.
     *
     * @param pollers creates a poller for the instance and for each replica. It is closed with them, or if no engine
     *     becomes available
     * @param timeout how long calls wait for an engine
     */
    public static DefaultGatun start(
            final ClientEndpoint endpoint,
            final Supplier<EventPoller> pollers,
            final Duration timeout,
            final boolean isPolledByCaller) {
        final EngineAccess engine = new EngineAccess(endpoint, TimeUnit.NANOSECONDS.convert(timeout));
        FullHeap.prepare();
        final DefaultGatun instance = new DefaultGatun(engine, pollers, isPolledByCaller);
        try {
            instance.keys.awaitEngine();
        } catch (final RuntimeException e) {
            instance.close();
            throw e;
        }
        instance.loop.start();
        return instance;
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
        group.start("join group " + name);
        return group;
    }

    @Override
    public Mailbox openMailbox(final String group, final Mailbox.Role role, final Mailbox.Listener listener) {
        Objects.requireNonNull(listener);
        final EventLoop own = new EventLoop(loop.engine, pollers.get(), /* hasThread= */ true);
        final JoinedMailbox mailbox = new JoinedMailbox(own, group, role, listener, mailboxes::remove);
        mailboxes.addFirst(mailbox);
        try {
            loop.checkOpen();
            own.start();
            mailbox.start("join group " + group);
            return mailbox;
        } catch (final RuntimeException | Error e) {
            mailbox.close();
            throw e;
        }
    }

    @Override
    public Replica replicate(final String name, final StateMachine machine, final ReplicaOptions options) {
        loop.checkNotInListener();
        final ReplicaProvider provider = ReplicaProvider.find();
        final ReplicaOptions complete =
                options.voterCount().isPresent() ? options : options.withVoterCount(configuredNodes());
        final DefaultGatun own = start(
                loop.engine.endpoint, pollers, Duration.ofNanos(loop.engine.timeoutNs), /* isPolledByCaller= */ false);
        final Runnable release = () -> {
            own.closeConnections();
            replicaInstances.remove(own);
        };
        replicaInstances.add(own);
        try {
            loop.checkOpen();
            final DiskGate gate = loop.engine.endpoint instanceof final DiskGate simulated ? simulated : () -> {};
            own.replica = provider.start(own, gate, loop::isInListener, name, machine, complete, release);
            return own.replica;
        } catch (final RuntimeException | Error e) {
            release.run();
            throw e;
        }
    }

    private int configuredNodes() {
        final long count = keys.names("nodelist.node.").stream()
                .filter(key -> key.endsWith(".nodeid"))
                .count();
        return count == 0 ? quorum.votes().expected() : (int) count;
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
    public int poll(final Duration timeout) {
        return loop.poll(TimeUnit.NANOSECONDS.convert(timeout));
    }

    @Override
    public void wakeup() {
        loop.wakeup();
    }

    @Override
    public void close() {
        mailboxes.forEach(JoinedMailbox::notifyAndClose);
        if (replica != null) {
            replica.close();
        }
        closeConnections();
    }

    /** Returns whether a mailbox is open, or has not returned from {@link Mailbox.Listener#onClose}. For the test kit. */
    public boolean hasMailboxes() {
        return !mailboxes.isEmpty();
    }

    private void closeConnections() {
        loop.close();
        // Another thread may have opened one meanwhile.
        mailboxes.forEach(JoinedMailbox::notifyAndClose);
        replicaInstances.forEach(DefaultGatun::close);
        keys.connection.disconnect();
        quorum.disconnect();
    }
}
