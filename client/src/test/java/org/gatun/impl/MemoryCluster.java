package org.gatun.impl;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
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
import org.gatun.Gatun;
import org.gatun.client.CmapType;
import org.gatun.client.CpgReason;
import org.gatun.ipc.IpcException;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.api.RingId;
import org.gatun.ipc.client.ClientChannels;
import org.gatun.ipc.client.Connector;
import org.gatun.ipc.client.IpcClient;
import org.gatun.ipc.message.CmapMessages;
import org.gatun.ipc.message.CpgMessages;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.message.QuorumMessages;
import org.gatun.ipc.message.RequestHeader;
import org.gatun.ipc.message.ResponseHeader;
import org.gatun.ipc.message.VoteQuorumMessages;
import org.gatun.natives.abi.LinuxAbi;

/** An in-memory fake of a cluster that speaks the IPC protocol. Every action queues its events at once. Thread-safe. */
public final class MemoryCluster {
    private static final int PID = (int) ProcessHandle.current().pid();

    private final List<Engine> engines = new ArrayList<>();
    private final List<Group> groups = new ArrayList<>();
    private final Set<CsError> injectedErrors = EnumSet.noneOf(CsError.class);
    private DeliveryGuarantee lastDelivery;
    private int maxRequestBytes = Integer.MAX_VALUE;

    /**
     * Makes every {@link Engine} fail connections and messages with this error, until {@link #accept} is
     * called.
     */
    public synchronized void failWith(final CsError error) {
        injectedErrors.add(error);
    }

    /** Makes every {@link Engine} refuse longer requests, as IPC over sockets does. */
    public synchronized void limitRequests(final int bytes) {
        maxRequestBytes = bytes;
    }

    public synchronized void accept() {
        injectedErrors.clear();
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

    /** Returns the injected error as a negative errno, or 0. */
    private int injectedErrno() {
        return switch (injectedResult()) {
            case OK -> 0;
            case TRY_AGAIN -> -LinuxAbi.EAGAIN;
            case ACCESS -> -LinuxAbi.EACCES;
            case TOO_BIG -> -LinuxAbi.EMSGSIZE;
            default -> throw new AssertionError(injectedErrors);
        };
    }

    private static MemorySegment message(final int id, final int length) {
        final MemorySegment message = MemorySegment.ofArray(new byte[length]);
        ResponseHeader.put(message, 0, id, length, CsError.OK);
        return message;
    }

    private void addMember(final Group group, final CpgReason reason) {
        groups.add(group);
        announceChange(group, CpgMessages.CONFIGURATION_JOINED, reason);
    }

    private void removeMember(final Group group, final CpgReason reason) {
        if (groups.remove(group)) {
            announceChange(group, CpgMessages.CONFIGURATION_LEFT, reason);
        }
    }

    private void announceChange(final Group group, final long countOffset, final CpgReason reason) {
        final List<Group> members = members(group.name);
        final MemorySegment event =
                message(CpgMessages.CONFIGURATION_EVENT, CpgMessages.configurationLength(members.size() + 1));
        Marshal.putInt(event, CpgMessages.CONFIGURATION_MEMBERS, members.size());
        Marshal.putInt(event, countOffset, 1);
        long at = CpgMessages.CONFIGURATION_RECORDS;
        for (final Group member : members) {
            CpgMessages.putRecord(event, at, member.engine.nodeId, PID, CpgMessages.REASON_UNDEFINED);
            at += CpgMessages.RECORD_LENGTH;
        }
        CpgMessages.putRecord(event, at, group.engine.nodeId, PID, reason.number());
        final int length = (int) event.byteSize();
        final int extendedLength = length + (members.size() + 1) * Long.BYTES;
        final MemorySegment extended =
                MemorySegment.ofArray(new byte[extendedLength]).copyFrom(event);
        ResponseHeader.put(extended, 0, CpgMessages.CONFIGURATION_EVENT, extendedLength, CsError.OK);
        for (int i = 0; i <= members.size(); i++) {
            final Group listed = i < members.size() ? members.get(i) : group;
            Marshal.putLong(extended, length + (long) i * Long.BYTES, listed.incarnation);
        }
        members.forEach(member -> member.add(member.incarnation == 0 ? event : extended));
    }

    private void endRings() {
        engines.stream().filter(engine -> engine.isRunning).forEach(Engine::endRing);
    }

    /** Installs a new ring after a node has joined or left and all groups have been notified. */
    private void ringChanged() {
        engines.stream()
                .filter(engine -> engine.isRunning && !engine.isGathering)
                .forEach(Engine::form);
    }

    /** The fake engine of one node, which can be stopped and restarted. */
    public final class Engine implements Connector, EventPoller {
        private final int nodeId;
        /** One semaphore for each thread that waits, because each replica has an instance of its own. */
        private final Map<Thread, Semaphore> signals = new ConcurrentHashMap<>();

        private final List<FakeConnection> opened = new ArrayList<>();
        private final SortedMap<String, Value> values = new TreeMap<>();
        private boolean isRunning = true;
        /** Whether the engine has been restarted, so that its members join with reason NODE_UP. */
        private boolean isRestarted;

        volatile boolean hasQuorumProvider = true;
        private volatile boolean isCorosync;
        private boolean isQuorate = true;
        private boolean isGathering;
        private boolean isSynchronising;
        private RingId ring = new RingId(1, 4);
        private RingId countedRing = ring;
        private volatile boolean isPollerClosed;

        Engine(final int nodeId) {
            this.nodeId = nodeId;
        }

        public Gatun startInstance(final Duration timeout, final boolean isPolledByCaller) {
            return DefaultGatun.start(this, () -> this, timeout, isPolledByCaller);
        }

        public Gatun startInstance(final Duration timeout) {
            return startInstance(timeout, /* isPolledByCaller= */ false);
        }

        public Gatun startPolledInstance(final Duration timeout) {
            return startInstance(timeout, /* isPolledByCaller= */ true);
        }

        /** Makes new connections behave like those of C corosync, which has no datagrams and no end-of-ring marker. */
        public void actAsCorosync(final boolean enabled) {
            isCorosync = enabled;
        }

        boolean isPollerClosed() {
            return isPollerClosed;
        }

        @Override
        public boolean isClosed() {
            return false;
        }

        /** Stops the engine as if it had crashed. */
        public void stop() {
            synchronized (MemoryCluster.this) {
                isRunning = false;
                endRings();
                groups.stream()
                        .filter(group -> group.engine == this)
                        .toList()
                        .forEach(group -> removeMember(group, CpgReason.NODE_DOWN));
                opened.forEach(FakeConnection::lose);
                opened.clear();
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

        /** Sends the end-of-ring marker. Messages until {@link #form} are those of the transitional configuration. */
        public void endRing() {
            synchronized (MemoryCluster.this) {
                opened.forEach(FakeConnection::ringEnded);
            }
        }

        /** Installs a new ring, and counts its votes immediately unless the engine is synchronizing. */
        public void form() {
            synchronized (MemoryCluster.this) {
                endRing();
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

        void gainQuorum() {
            quorate(/* next= */ true);
        }

        void loseQuorum() {
            quorate(/* next= */ false);
        }

        /** Marks the further messages of this ring as without quorum. */
        void loseQuorumInStream() {
            synchronized (MemoryCluster.this) {
                opened.forEach(FakeConnection::quorumLost);
            }
        }

        int connections() {
            synchronized (MemoryCluster.this) {
                return opened.size();
            }
        }

        @Override
        public IpcClient connect(final String service) throws IpcException {
            synchronized (MemoryCluster.this) {
                IpcException.check("connect", isRunning ? injectedErrno() : -LinuxAbi.ECONNREFUSED);
                opened.add(
                        switch (service) {
                            case "cpg" -> new Group(this);
                            case "cmap" -> new Keys(this);
                            case "quorum" -> new Quorum(this);
                            default -> new Votes(this);
                        });
                return new IpcClient(opened.getLast(), IpcClient.DEFAULT_MESSAGE_SIZE);
            }
        }

        @Override
        public void watch(final int fd) {
            // Every event wakes all waiting threads.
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
            isPollerClosed = true;
        }
    }

    /** Both ends of a connection. Requests are handled on the client's thread, under the cluster's lock. */
    private abstract class FakeConnection implements ClientChannels {
        final Engine engine;
        private final Deque<MemorySegment> events = new ArrayDeque<>();
        private MemorySegment claimed;
        private MemorySegment response;
        private MemorySegment event;
        boolean isGone;

        FakeConnection(final Engine engine) {
            this.engine = engine;
        }

        abstract void handle(int id, MemorySegment request);

        void ringEnded() {}

        void quorumLost() {}

        void ringChanged() {}

        void votesCounted() {}

        void disconnected() {}

        final void add(final MemorySegment next) {
            events.add(next);
            engine.wakeup();
        }

        /** Responds with OK, and returns the response for the caller to fill in. */
        final MemorySegment respond(final int length) {
            response = message(0, length);
            MemoryCluster.this.notifyAll();
            return response;
        }

        final void respond(final CsError error) {
            ResponseHeader.put(respond(ResponseHeader.LENGTH), 0, 0, ResponseHeader.LENGTH, error);
        }

        final void lose() {
            isGone = true;
            engine.wakeup();
            MemoryCluster.this.notifyAll();
        }

        @Override
        public long claim(final int length) {
            claimed = MemorySegment.ofArray(new byte[length]);
            return 0;
        }

        @Override
        public MemorySegment requestSegment() {
            return claimed;
        }

        @Override
        public int commit(final int length) {
            synchronized (MemoryCluster.this) {
                if (isGone) {
                    return -LinuxAbi.ENOTCONN;
                }
                if (claimed.byteSize() > maxRequestBytes) {
                    return -LinuxAbi.EMSGSIZE;
                }
                final int id = RequestHeader.id(claimed, 0);
                if (this instanceof Group
                        && (id == CpgMessages.MULTICAST || id == CpgMessages.DATAGRAM)
                        && injectedErrno() < 0) {
                    return injectedErrno();
                }
                handle(id, claimed);
                return 0;
            }
        }

        @Override
        public int flowControl() {
            return 0;
        }

        @Override
        public int requestProgress() {
            return 0;
        }

        @Override
        public int receiveResponse(final MemorySegment buffer, final int timeoutMs) {
            synchronized (MemoryCluster.this) {
                while (response == null && !isGone) {
                    try {
                        MemoryCluster.this.wait();
                    } catch (final InterruptedException e) {
                        return -LinuxAbi.EINTR;
                    }
                }
                if (response == null) {
                    return -LinuxAbi.ENOTCONN;
                }
                final int length = (int) response.byteSize();
                buffer.copyFrom(response);
                response = null;
                return length;
            }
        }

        @Override
        public int peekEvent(final int timeoutMs) {
            final boolean hasEvents;
            synchronized (MemoryCluster.this) {
                hasEvents = !events.isEmpty();
            }
            if (timeoutMs > 0 && !hasEvents) {
                engine.await(timeoutMs);
            }
            synchronized (MemoryCluster.this) {
                if (events.isEmpty()) {
                    return isGone ? -LinuxAbi.ENOTCONN : -LinuxAbi.EAGAIN;
                }
                event = MemorySegment.ofArray(events.remove().toArray(ValueLayout.JAVA_BYTE));
                return (int) event.byteSize();
            }
        }

        @Override
        public MemorySegment eventSegment() {
            return event;
        }

        @Override
        public long eventOffset() {
            return 0;
        }

        /** Overwrites the event, as a real engine reuses its memory. */
        @Override
        public void releaseEvent() {
            event.fill((byte) '#');
        }

        @Override
        public int fd() {
            return 0;
        }

        @Override
        public boolean isPeerClosed() {
            synchronized (MemoryCluster.this) {
                return isGone;
            }
        }

        @Override
        public void shutdown() {
            synchronized (MemoryCluster.this) {
                if (engine.opened.remove(this)) {
                    disconnected();
                }
                events.clear();
                lose();
            }
        }

        @Override
        public void close(final boolean isBroken) {
            shutdown();
        }
    }

    private final class Votes extends FakeConnection {
        Votes(final Engine engine) {
            super(engine);
        }

        @Override
        void handle(final int id, final MemorySegment request) {
            final MemorySegment info = respond(VoteQuorumMessages.INFO_LENGTH);
            Marshal.putInt(info, VoteQuorumMessages.INFO_VOTES, 1);
            Marshal.putInt(info, VoteQuorumMessages.INFO_HIGHEST, 3);
            Marshal.putInt(info, VoteQuorumMessages.INFO_TOTAL, 2);
            Marshal.putInt(info, VoteQuorumMessages.INFO_QUORUM, 2);
        }
    }

    private final class Quorum extends FakeConnection {
        private static final int TRACK_CURRENT = 1;

        private boolean isTracker;

        Quorum(final Engine engine) {
            super(engine);
        }

        @Override
        void handle(final int id, final MemorySegment request) {
            Marshal.putInt(
                    respond(QuorumMessages.RESULT_RESPONSE_LENGTH),
                    QuorumMessages.RESULT,
                    engine.hasQuorumProvider ? 1 : 0);
            isTracker = id == QuorumMessages.TRACK_START;
            ringChanged();
            votesCounted();
            isTracker = isTracker && Marshal.getInt(request, QuorumMessages.ARGUMENT) != TRACK_CURRENT;
        }

        @Override
        void ringChanged() {
            if (isTracker) {
                final MemorySegment event = message(QuorumMessages.NODELIST_EVENT, QuorumMessages.NODELIST_LENGTH + 4);
                Marshal.putRingId(event, QuorumMessages.NODELIST_RING, engine.ring);
                Marshal.putInt(event, QuorumMessages.NODELIST_MEMBERS, 1);
                Marshal.putInt(event, QuorumMessages.NODELIST_NODES, engine.nodeId);
                add(event);
            }
        }

        @Override
        void votesCounted() {
            if (isTracker) {
                final MemorySegment event = message(QuorumMessages.QUORUM_EVENT, QuorumMessages.QUORUM_LENGTH + 4);
                Marshal.putInt(event, QuorumMessages.QUORUM_QUORATE, engine.isQuorate ? 1 : 0);
                Marshal.putRingId(event, QuorumMessages.QUORUM_RING, engine.countedRing);
                Marshal.putInt(event, QuorumMessages.QUORUM_COUNT, 1);
                Marshal.putInt(event, QuorumMessages.QUORUM_NODES, engine.nodeId);
                add(event);
            }
        }
    }

    private final class Group extends FakeConnection {
        private String name;
        private long incarnation;
        private boolean hasDatagrams;

        Group(final Engine engine) {
            super(engine);
        }

        @Override
        void handle(final int id, final MemorySegment request) {
            switch (id) {
                case CpgMessages.LOCAL_GET -> {
                    final boolean enables = request.byteSize() == CpgMessages.ENABLE_LENGTH && !engine.isCorosync;
                    hasDatagrams |= enables;
                    final int length =
                            enables ? CpgMessages.ENABLE_RESPONSE_LENGTH : CpgMessages.LOCAL_GET_RESPONSE_LENGTH;
                    Marshal.putInt(respond(length), CpgMessages.LOCAL_GET_NODE_ID, engine.nodeId);
                }
                case CpgMessages.DATAGRAM -> sendDatagram(request);
                case CpgMessages.JOIN -> {
                    incarnation = engine.isCorosync ? 0 : Marshal.getLong(request, CpgMessages.JOIN_INCARNATION);
                    respond(join(new String(
                            Marshal.getCpgName(request, CpgMessages.REQUEST_GROUP), StandardCharsets.UTF_8)));
                }
                case CpgMessages.LEAVE -> {
                    removeMember(this, CpgReason.LEAVE);
                    respond(CsError.OK);
                }
                case CpgMessages.MULTICAST -> multicast(request);
                case CpgMessages.PARTIAL_MULTICAST -> multicastFragment(request);
                case CpgMessages.FINALISE -> respond(CsError.OK);
                default -> throw new AssertionError(id);
            }
        }

        @Override
        void ringChanged() {
            if (name != null) {
                final MemorySegment event =
                        message(CpgMessages.TOTEM_CONFIGURATION_EVENT, CpgMessages.totemConfigurationLength(1));
                Marshal.putRingId(event, CpgMessages.TOTEM_RING_NODE_ID, engine.ring);
                Marshal.putInt(event, CpgMessages.TOTEM_COUNT, 1);
                Marshal.putInt(event, CpgMessages.TOTEM_NODE_IDS, engine.nodeId);
                add(event);
            }
        }

        @Override
        void quorumLost() {
            add(message(CpgMessages.QUORUM_LOST_EVENT, ResponseHeader.LENGTH));
        }

        @Override
        void ringEnded() {
            if (hasDatagrams && name != null) {
                add(message(CpgMessages.RING_END_EVENT, ResponseHeader.LENGTH));
            }
        }

        private void sendDatagram(final MemorySegment request) {
            final int target = Marshal.getInt(request, CpgMessages.DATAGRAM_TARGET);
            final int length = Marshal.getInt(request, CpgMessages.DATAGRAM_LENGTH);
            final MemorySegment event = message(CpgMessages.DATAGRAM_EVENT, CpgMessages.DATAGRAM_EVENT_DATA + length);
            Marshal.putInt(event, CpgMessages.DATAGRAM_EVENT_NODE_ID, engine.nodeId);
            Marshal.putInt(event, CpgMessages.DATAGRAM_EVENT_PID, PID);
            Marshal.putInt(event, CpgMessages.DATAGRAM_EVENT_LENGTH, length);
            MemorySegment.copy(request, CpgMessages.DATAGRAM_DATA, event, CpgMessages.DATAGRAM_EVENT_DATA, length);
            members(name).stream()
                    .filter(member -> member.hasDatagrams && member.engine != engine && member.engine.nodeId == target)
                    .forEach(member -> member.add(event));
        }

        private CsError join(final String group) {
            if (members(group).stream().anyMatch(member -> member.engine == engine)) {
                return CsError.EXIST;
            }
            if (engine.isRestarted) {
                endRings();
            }
            name = group;
            if (engine.isRestarted) {
                addMember(this, CpgReason.NODE_UP);
                MemoryCluster.this.ringChanged();
            } else {
                addMember(this, CpgReason.JOIN);
                ringChanged();
            }
            return CsError.OK;
        }

        private void multicast(final MemorySegment request) {
            final boolean isSafe =
                    Marshal.getInt(request, CpgMessages.MULTICAST_GUARANTEE) == CpgMessages.GUARANTEE_SAFE;
            lastDelivery = isSafe ? DeliveryGuarantee.SAFE : DeliveryGuarantee.AGREED;
            final int length = Marshal.getInt(request, CpgMessages.MULTICAST_MESSAGE_LENGTH);
            final MemorySegment event = message(CpgMessages.DELIVER_EVENT, CpgMessages.DELIVER_DATA + length);
            Marshal.putInt(event, CpgMessages.DELIVER_MESSAGE_LENGTH, length);
            Marshal.putInt(event, CpgMessages.DELIVER_NODE_ID, engine.nodeId);
            Marshal.putInt(event, CpgMessages.DELIVER_PID, PID);
            MemorySegment.copy(request, CpgMessages.MULTICAST_DATA, event, CpgMessages.DELIVER_DATA, length);
            members(name).forEach(member -> member.add(event));
        }

        private void multicastFragment(final MemorySegment request) {
            final int length = Marshal.getInt(request, CpgMessages.PARTIAL_FRAGMENT_LENGTH);
            final MemorySegment event =
                    message(CpgMessages.PARTIAL_DELIVER_EVENT, CpgMessages.PARTIAL_DELIVER_DATA + length);
            Marshal.putInt(
                    event,
                    CpgMessages.PARTIAL_DELIVER_MESSAGE_LENGTH,
                    Marshal.getInt(request, CpgMessages.PARTIAL_MESSAGE_LENGTH));
            Marshal.putInt(event, CpgMessages.PARTIAL_DELIVER_FRAGMENT_LENGTH, length);
            Marshal.putInt(event, CpgMessages.PARTIAL_DELIVER_NODE_ID, engine.nodeId);
            Marshal.putInt(event, CpgMessages.PARTIAL_DELIVER_PID, PID);
            Marshal.putInt(event, CpgMessages.PARTIAL_DELIVER_TYPE, Marshal.getInt(request, CpgMessages.PARTIAL_TYPE));
            MemorySegment.copy(request, CpgMessages.PARTIAL_DATA, event, CpgMessages.PARTIAL_DELIVER_DATA, length);
            members(name).forEach(member -> member.add(event));
            respond(CsError.OK);
        }

        @Override
        void disconnected() {
            removeMember(this, CpgReason.PROCESS_DOWN);
        }
    }

    private record Value(int type, byte[] bytes) {
        void put(final MemorySegment message, final int typeOffset, final int lengthOffset, final long offset) {
            message.set(ValueLayout.JAVA_BYTE, typeOffset, (byte) type);
            Marshal.putLong(message, lengthOffset, bytes.length);
            MemorySegment.copy(bytes, 0, message, ValueLayout.JAVA_BYTE, offset, bytes.length);
        }
    }

    private final class Keys extends FakeConnection {
        private final Deque<String> iteration = new ArrayDeque<>();

        Keys(final Engine engine) {
            super(engine);
        }

        @Override
        void handle(final int id, final MemorySegment request) {
            final String key = request.byteSize() < CmapMessages.KEY_REQUEST_LENGTH
                    ? ""
                    : Marshal.getName(request, CmapMessages.KEY);
            switch (id) {
                case CmapMessages.GET -> get(engine.values.get(key));
                case CmapMessages.SET -> {
                    final int type = Marshal.getU8(request, CmapMessages.SET_TYPE);
                    final byte[] bytes = request.asSlice(CmapMessages.SET_VALUE).toArray(ValueLayout.JAVA_BYTE);
                    engine.values.put(
                            key,
                            new Value(
                                    type,
                                    Arrays.copyOf(bytes, bytes.length + (type == CmapType.STRING.number() ? 1 : 0))));
                    respond(CsError.OK);
                }
                case CmapMessages.ITERATION_INITIALISE -> {
                    engine.values.keySet().stream()
                            .filter(name -> name.startsWith(key))
                            .forEach(iteration::add);
                    respond(CmapMessages.HANDLE_RESPONSE_LENGTH);
                }
                case CmapMessages.ITERATION_NEXT -> {
                    if (iteration.isEmpty()) {
                        respond(CsError.NO_SECTIONS);
                    } else {
                        Marshal.putName(
                                respond(CmapMessages.NEXT_RESPONSE_LENGTH), CmapMessages.NEXT_KEY, iteration.remove());
                    }
                }
                case CmapMessages.SET_CURRENT_MAP, CmapMessages.ITERATION_FINALISE -> respond(CsError.OK);
                default -> throw new AssertionError(id);
            }
        }

        private void get(final Value value) {
            if (value == null) {
                respond(CsError.NOT_EXIST);
            } else {
                value.put(
                        respond(CmapMessages.GET_RESPONSE_VALUE + value.bytes.length),
                        CmapMessages.GET_RESPONSE_TYPE,
                        CmapMessages.GET_RESPONSE_VALUE_LENGTH,
                        CmapMessages.GET_RESPONSE_VALUE);
            }
        }
    }
}
