package org.gatun.session;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.gatun.DeliveryGuarantee;
import org.gatun.client.CfgListener;
import org.gatun.client.CfgNodeStatus;
import org.gatun.client.CfgShutdown;
import org.gatun.client.CmapListener;
import org.gatun.client.CmapValue;
import org.gatun.client.CpgListener;
import org.gatun.client.CpgMember;
import org.gatun.client.CpgReason;
import org.gatun.client.CsException;
import org.gatun.client.QuorumListener;
import org.gatun.client.VoteQuorumInfo;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.api.RingId;

/** An in-memory fake of a cluster, in which every action immediately queues its events. Thread-safe. */
public final class MemoryCluster {
    private static final int PID = (int) ProcessHandle.current().pid();
    private static final int GONE = -CsError.LIBRARY.code();

    private final List<Engine> engines = new ArrayList<>();
    private final List<Group> groups = new ArrayList<>();
    private final Set<CsError> injectedErrors = EnumSet.noneOf(CsError.class);
    private final List<String> commands = new ArrayList<>();
    private DeliveryGuarantee lastDelivery;

    /**
     * Makes every {@link Engine} fail connections, messages and commands with this error, until {@link #accept} is
     * called.
     */
    public synchronized void failWith(final CsError error) {
        injectedErrors.add(error);
    }

    public synchronized void accept() {
        injectedErrors.clear();
    }

    /** Returns the administrative commands that the engines have executed. */
    synchronized List<String> commands() {
        return List.copyOf(commands);
    }

    /** Returns the delivery guarantee of the last message sent. */
    synchronized DeliveryGuarantee lastDelivery() {
        return lastDelivery;
    }

    private synchronized CsError injectedResult() {
        return injectedErrors.isEmpty() ? CsError.OK : injectedErrors.iterator().next();
    }

    public synchronized Engine engine(final int nodeId) {
        final Engine engine = new Engine(nodeId);
        engines.add(engine);
        return engine;
    }

    private List<Group> members(final String name) {
        return groups.stream().filter(group -> name.equals(group.name)).toList();
    }

    private static List<CpgMember> records(final List<Group> members, final CpgReason reason) {
        return members.stream()
                .map(group -> new CpgMember(group.engine.nodeId, PID, reason))
                .toList();
    }

    private synchronized void change(final Group group, final boolean isJoined, final CpgReason reason) {
        final List<CpgMember> changed = records(List.of(group), reason);
        if (isJoined) {
            groups.add(group);
        } else if (!groups.remove(group)) {
            return;
        }
        final List<CpgMember> now = records(members(group.name), CpgReason.UNDEFINED);
        members(group.name)
                .forEach(member -> member.add(() -> member.listener.configurationChange(
                        now, isJoined ? List.of() : changed, isJoined ? changed : List.of())));
    }

    /** Installs a new ring after a node has joined or left and all groups have been notified. */
    private void ringChanged() {
        engines.stream()
                .filter(engine -> engine.isRunning && !engine.isGathering)
                .forEach(Engine::form);
    }

    /** The fake engine of one node, which can be stopped and restarted. */
    public final class Engine implements EnginePort {
        private final int nodeId;
        /** One semaphore for each thread that waits, because each replica has a session of its own. */
        private final Map<Thread, Semaphore> signals = new ConcurrentHashMap<>();

        private final List<FakeConnection> opened = new ArrayList<>();
        private final List<Keys> trackers = new ArrayList<>();
        private final SortedMap<String, CmapValue> values = new TreeMap<>();
        private boolean isRunning = true;
        /** Whether the engine has been restarted, so that its members join with reason NODE_UP. */
        private boolean isRestarted;

        private boolean isQuorate = true;
        private boolean isGathering;
        private boolean isSynchronising;
        private RingId ring = new RingId(1, 4);
        private RingId countedRing = ring;
        private volatile boolean isClosed;

        Engine(final int nodeId) {
            this.nodeId = nodeId;
        }

        boolean isClosed() {
            return isClosed;
        }

        /** Stops the engine as if it had crashed. */
        public void stop() {
            synchronized (MemoryCluster.this) {
                isRunning = false;
                groups.stream()
                        .filter(group -> group.engine == this)
                        .toList()
                        .forEach(group -> change(group, false, CpgReason.NODE_DOWN));
                opened.forEach(FakeConnection::lose);
                opened.clear();
                trackers.clear();
                values.clear();
                ringChanged();
            }
        }

        public void start() {
            synchronized (MemoryCluster.this) {
                isRunning = true;
                isRestarted = true;
            }
        }

        /** Discards the events that have not been dispatched to clients yet. */
        void loseEvents() {
            synchronized (MemoryCluster.this) {
                opened.forEach(connection -> connection.events.clear());
            }
        }

        /** Combines all node joins and leaves into one ring change, until {@link #form}. */
        void gather() {
            synchronized (MemoryCluster.this) {
                isGathering = true;
            }
        }

        /** Installs a new ring, and counts its votes immediately unless the engine is synchronizing. */
        void form() {
            synchronized (MemoryCluster.this) {
                isGathering = false;
                ring = new RingId(1, ring.sequence() + 4);
                opened.forEach(FakeConnection::ringChanged);
                if (!isSynchronising) {
                    quorate(isQuorate);
                }
            }
        }

        /** Defers vote counting for new rings until {@link #quorate} is called. */
        void startSync() {
            synchronized (MemoryCluster.this) {
                isSynchronising = true;
            }
        }

        void quorate(final boolean next) {
            synchronized (MemoryCluster.this) {
                isSynchronising = false;
                isQuorate = next;
                countedRing = ring;
                opened.forEach(FakeConnection::votesCounted);
            }
        }

        int connections() {
            synchronized (MemoryCluster.this) {
                return opened.size();
            }
        }

        private <T extends FakeConnection> T open(final T events) throws CsException {
            synchronized (MemoryCluster.this) {
                final CsError error = isRunning ? injectedResult() : CsError.LIBRARY;
                if (error != CsError.OK) {
                    throw new CsException("connect", error);
                }
                opened.add(events);
                return events;
            }
        }

        @Override
        public GroupPort openGroup(final CpgListener listener) throws CsException {
            return open(new Group(this, listener));
        }

        @Override
        public EventSourcePort openQuorum(final QuorumListener listener) throws CsException {
            synchronized (MemoryCluster.this) {
                final Quorum quorum = open(new Quorum(this, listener));
                quorum.ringChanged();
                quorum.votesCounted();
                return quorum;
            }
        }

        @Override
        public CmapPort openKeys(final CmapListener listener) throws CsException {
            return open(new Keys(this, listener));
        }

        @Override
        public CfgPort openControl(final CfgListener listener) throws CsException {
            return open(new Control(this, listener));
        }

        @Override
        public VoteQuorumInfo votes() throws CsException {
            open(new FakeConnection(this)).close();
            return new VoteQuorumInfo(nodeId, 1, 1, 3, 3, 2, 2, 0, 0, "");
        }

        @Override
        public void await(final int timeoutMs) {
            try {
                final Semaphore own = signals.computeIfAbsent(Thread.currentThread(), thread -> new Semaphore(1));
                if (own.tryAcquire(timeoutMs, TimeUnit.MILLISECONDS)) {
                    own.drainPermits();
                }
            } catch (final InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        @Override
        public void wakeup() {
            signals.values().forEach(Semaphore::release);
        }

        @Override
        public void close() {
            isClosed = true;
        }
    }

    private class FakeConnection implements EventSourcePort {
        final Engine engine;
        private final Deque<Runnable> events = new ArrayDeque<>();
        private boolean isGone;

        FakeConnection(final Engine engine) {
            this.engine = engine;
        }

        void ringChanged() {}

        void votesCounted() {}

        final void add(final Runnable event) {
            synchronized (MemoryCluster.this) {
                events.add(event);
            }
            engine.wakeup();
        }

        final void lose() {
            isGone = true;
            engine.wakeup();
        }

        final boolean isGone() {
            synchronized (MemoryCluster.this) {
                return isGone;
            }
        }

        @Override
        public final int dispatch(final int maxEvents, final int timeoutMs) {
            if (timeoutMs > 0) {
                engine.await(timeoutMs);
            }
            int handled = 0;
            while (handled < maxEvents) {
                final Runnable event;
                synchronized (MemoryCluster.this) {
                    event = events.poll();
                    if (event == null) {
                        return handled == 0 && isGone ? GONE : handled;
                    }
                }
                event.run();
                handled++;
            }
            return handled;
        }

        @Override
        public void close() {
            synchronized (MemoryCluster.this) {
                engine.opened.remove(this);
                isGone = true;
                events.clear();
            }
        }
    }

    private final class Quorum extends FakeConnection {
        private final QuorumListener listener;

        Quorum(final Engine engine, final QuorumListener listener) {
            super(engine);
            this.listener = listener;
        }

        @Override
        void ringChanged() {
            final RingId ring = engine.ring;
            add(() -> listener.nodeList(ring, new int[] {engine.nodeId}, new int[0], new int[0]));
        }

        @Override
        void votesCounted() {
            final boolean isQuorate = engine.isQuorate;
            final RingId ring = engine.countedRing;
            add(() -> listener.quorum(isQuorate, ring, new int[] {engine.nodeId}));
        }
    }

    private final class Group extends FakeConnection implements GroupPort {
        private final CpgListener listener;
        private String name;

        Group(final Engine engine, final CpgListener listener) {
            super(engine);
            this.listener = listener;
        }

        @Override
        void ringChanged() {
            final RingId ring = engine.ring;
            add(() -> listener.totemConfigurationChange(
                    ring.representative(), ring.sequence(), new int[] {engine.nodeId}));
        }

        @Override
        public int localNodeId() {
            return engine.nodeId;
        }

        @Override
        public CsError join(final String group) {
            synchronized (MemoryCluster.this) {
                if (members(group).stream().anyMatch(member -> member.engine == engine)) {
                    return CsError.EXIST;
                }
                name = group;
                if (engine.isRestarted) {
                    change(this, true, CpgReason.NODE_UP);
                    MemoryCluster.this.ringChanged();
                } else {
                    change(this, true, CpgReason.JOIN);
                    ringChanged();
                }
                return CsError.OK;
            }
        }

        @Override
        public CsError leave() {
            change(this, false, CpgReason.LEAVE);
            return CsError.OK;
        }

        @Override
        public CsError multicast(
                final DeliveryGuarantee delivery, final MemorySegment message, final long offset, final int length) {
            synchronized (MemoryCluster.this) {
                lastDelivery = delivery;
                final CsError error = isGone() ? CsError.LIBRARY : injectedResult();
                if (error == CsError.OK) {
                    final MemorySegment copy = MemorySegment.ofArray(
                            message.asSlice(offset, length).toArray(ValueLayout.JAVA_BYTE));
                    // The engine owns the buffer and reuses it for the next message, so overwrite it after delivery.
                    members(name)
                            .forEach(member -> member.add(() -> {
                                final MemorySegment event = MemorySegment.ofArray(copy.toArray(ValueLayout.JAVA_BYTE));
                                member.listener.deliver(engine.nodeId, PID, event, 0, length);
                                event.fill((byte) '#');
                            }));
                }
                return error;
            }
        }

        @Override
        public boolean isConnected() {
            return !isGone();
        }

        @Override
        public void close() {
            change(this, false, CpgReason.PROCESS_DOWN);
            super.close();
        }
    }

    private final class Keys extends FakeConnection implements CmapPort {
        private final CmapListener listener;
        private String prefix;

        Keys(final Engine engine, final CmapListener listener) {
            super(engine);
            this.listener = listener;
        }

        @Override
        public CmapValue get(final String key) throws CsException {
            synchronized (MemoryCluster.this) {
                final CmapValue value = engine.values.get(key);
                if (isGone() || value == null) {
                    throw new CsException(key, isGone() ? CsError.LIBRARY : CsError.NOT_EXIST);
                }
                return value;
            }
        }

        @Override
        public List<String> keys(final String start) throws CsException {
            synchronized (MemoryCluster.this) {
                if (isGone()) {
                    throw new CsException(start, CsError.LIBRARY);
                }
                return engine.values.keySet().stream()
                        .filter(key -> key.startsWith(start))
                        .toList();
            }
        }

        @Override
        public CsError set(final String key, final CmapValue value) {
            return change(key, value);
        }

        @Override
        public CsError delete(final String key) {
            return change(key, null);
        }

        private CsError change(final String key, final CmapValue value) {
            synchronized (MemoryCluster.this) {
                if (isGone()) {
                    return CsError.LIBRARY;
                }
                final CmapValue old = value == null ? engine.values.remove(key) : engine.values.put(key, value);
                final CmapListener.Change change = value == null
                        ? CmapListener.Change.DELETED
                        : old == null ? CmapListener.Change.ADDED : CmapListener.Change.MODIFIED;
                engine.trackers.stream()
                        .filter(tracker -> key.startsWith(tracker.prefix))
                        .forEach(tracker -> tracker.add(() -> tracker.listener.changed(change, key, value, old)));
                return value == null && old == null ? CsError.NOT_EXIST : CsError.OK;
            }
        }

        @Override
        public void track(final String start) {
            synchronized (MemoryCluster.this) {
                prefix = start;
                engine.trackers.add(this);
            }
        }
    }

    /** A fake cfg service with nodes 1 and 2 configured, of which only node 1 is reachable. */
    private final class Control extends FakeConnection implements CfgPort {
        private final CfgListener listener;
        private boolean isTracker;
        private CsError vote = CsError.OK;

        Control(final Engine engine, final CfgListener listener) {
            super(engine);
            this.listener = listener;
        }

        @Override
        public int localNodeId() {
            return engine.nodeId;
        }

        @Override
        public CfgNodeStatus nodeStatus(final int nodeId) throws CsException {
            if (nodeId < 1 || nodeId > 2) {
                throw new CsException("node status", CsError.FAILED_OPERATION);
            }
            final boolean isReachable = nodeId == 1;
            return new CfgNodeStatus(
                    nodeId,
                    isReachable,
                    false,
                    false,
                    0,
                    0,
                    0,
                    List.of(
                            new CfgNodeStatus.Link(false, false, false, 0, "", ""),
                            new CfgNodeStatus.Link(true, isReachable, false, 1500, "10.0.0.1", "10.0.0." + nodeId)));
        }

        private CsError execute(final String what) {
            synchronized (MemoryCluster.this) {
                final CsError error = injectedResult();
                if (error == CsError.OK) {
                    commands.add(engine.nodeId + ": " + what);
                }
                return error;
            }
        }

        @Override
        public CsError reload() {
            return execute("reload");
        }

        @Override
        public CsError killNode(final int nodeId, final String reason) {
            if (nodeId > 2) {
                return CsError.NOT_EXIST;
            }
            final CsError error = execute("kill " + nodeId + ", " + reason);
            // An engine that kills itself exits before it can reply.
            return nodeId == engine.nodeId ? CsError.LIBRARY : error;
        }

        @Override
        public CsError tryShutdown(final CfgShutdown kind) {
            synchronized (MemoryCluster.this) {
                final List<Control> trackers = engine.opened.stream()
                        .filter(Control.class::isInstance)
                        .map(Control.class::cast)
                        .filter(control -> control.isTracker)
                        .toList();
                for (final Control tracker : trackers) {
                    tracker.vote = null;
                    tracker.add(() -> tracker.listener.shutdownRequested(kind, CsError.OK));
                }
                while (!isGone() && trackers.stream().anyMatch(tracker -> tracker.vote == null)) {
                    try {
                        MemoryCluster.this.wait();
                    } catch (final InterruptedException e) {
                        return CsError.INTERRUPT;
                    }
                }
                if (isGone()) {
                    return CsError.BAD_HANDLE;
                }
                return trackers.stream().allMatch(tracker -> tracker.vote == CsError.OK)
                        ? execute("shut down")
                        : CsError.BUSY;
            }
        }

        @Override
        public void track() {
            synchronized (MemoryCluster.this) {
                isTracker = true;
            }
        }

        @Override
        public CsError replyToShutdown(final boolean isAgreed) {
            synchronized (MemoryCluster.this) {
                vote = isAgreed ? CsError.OK : CsError.BUSY;
                MemoryCluster.this.notifyAll();
                return CsError.OK;
            }
        }

        /** Closing the connection approves a pending shutdown, as with a real engine. */
        @Override
        public void close() {
            super.close();
            replyToShutdown(true);
        }
    }
}
