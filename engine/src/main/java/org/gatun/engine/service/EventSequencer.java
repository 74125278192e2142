package org.gatun.engine.service;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.gatun.engine.config.model.TotemTunables;
import org.gatun.engine.log.Loggers;
import org.gatun.ipc.server.ConnectedClient;
import org.slf4j.Logger;

/**
 * Orders the events of a client process across its cpg and quorum connections, which it may read at any time.
 *
 * <p>A <em>contested</em> message is one that other nodes may have continued without; PROTOCOL, "The last writes of a ring", says when a
 * node delivers such messages. <b>Invariant:</b> a process reads those after a report that quorum is lost, and before the report that it is back.
 * If the node merges without losing its quorum, only the processes that get such a message are sent that first report.
 * Neither the ring nor any other process waits for a late one.
 *
 * <pre>
 *  event            after                waits until the process has read
 *  any message      a quorum event       its quorum events
 *  any other event  a contested message  its cpg events
 *  any              one that waits       the same
 * </pre>
 *
 * A process may never read one of its connections. So each of the first two rules waits for at most token +
 * consensus. If the next event would break the invariant, the process is then disconnected. The model is {@code src/test/spin/late.pml}. Does not
 * allocate while the node has quorum and no event waits. Confined to the ring thread.
 */
public final class EventSequencer {
    private static final Logger LOGGER = Loggers.get("CPG");
    /** A client does not signal that it has read an event, so its queues are polled. */
    private static final long POLL_NS = 10_000_000L;
    /** The bytes that may wait for all processes together. A full send queue has 12 MiB. */
    private static final int CAPACITY = 16 << 20;
    /** An upper estimate of the bytes that a waiting event takes besides its content. */
    private static final int EVENT_OVERHEAD = 512;

    /** The types of event that the rules distinguish. */
    public enum Kind {
        /** Any event of the quorum or votequorum service. */
        QUORUM,
        /** A cpg message, or a fragment of one. */
        MESSAGE,
        /** Any other ordered cpg event. */
        VIEW
    }

    private record Event(
            ConnectedClient connection, Kind kind, boolean isContested, MemorySegment bytes, int headLength) {}

    private static final class Client {
        private final ArrayDeque<Event> waiting = new ArrayDeque<>();
        /** Whether a report of the loss of quorum has been sent or queued. */
        private boolean isInformed;

        private boolean mayHaveUnreadQuorum = true;
        private boolean mayHaveUnreadContested;
        private boolean isTracking;
        private long waitingSinceNs;
        private long waitingBytes;
    }

    private final ServiceManager manager;
    private final ServiceTimers.Timer timer;
    /** By process id. Processes in other PID namespaces share the id 0, and so wait for each other. */
    private final Map<Integer, Client> clients = new HashMap<>();

    private boolean isQuorate = true;
    private boolean areMessagesContested;
    private long waitingBytes;

    EventSequencer(final ServiceManager manager) {
        this.manager = manager;
        this.timer = manager.timers.create(this::poll);
    }

    /** Makes all messages count as contested messages until the next report of quorum. */
    void contestMessages() {
        areMessagesContested = true;
        manager.dispatcher().clientsOf(Service::reportsQuorum).forEach(connection -> {
            final Client client = clients.computeIfAbsent(connection.pid(), _ -> new Client());
            client.isInformed |= !isQuorate;
            client.isTracking |= manager.loaded().anyMatch(service -> service.isTrackingQuorum(connection));
        });
    }

    /** Returns whether the messages that are sent now are contested messages. */
    public boolean areMessagesContested() {
        return areMessagesContested;
    }

    boolean isQuorate() {
        return isQuorate;
    }

    /** Called when the node reports its quorum state to all clients. */
    public void onQuorumState(final boolean quorate) {
        isQuorate = quorate;
        for (final Client client : clients.values()) {
            client.isInformed = !quorate;
            if (areMessagesContested && client.waiting.isEmpty()) {
                // No event waits for a process that only queries, so its time begins here.
                client.waitingSinceNs = manager.timers.nowNs();
            }
        }
        areMessagesContested &= !quorate;
        if (!clients.isEmpty()) {
            timer.start(POLL_NS);
        }
    }

    /** Returns whether a query must find no quorum, because the process may still be reading contested messages. */
    public boolean hidesQuorumFrom(final ConnectedClient connection) {
        final Client client = clientOf(connection);
        return client != null
                && (client.isInformed
                        || client.mayHaveUnreadContested
                        || client.waiting.stream().anyMatch(Event::isContested));
    }

    /** Returns whether events wait for the process of a connection. */
    public boolean isDelaying(final ConnectedClient connection) {
        final Client client = clientOf(connection);
        return client != null && !client.waiting.isEmpty();
    }

    private Client clientOf(final ConnectedClient connection) {
        return clients.isEmpty() ? null : clients.get(connection.pid());
    }

    /** Sends or queues an event that consists of a head, with its header, and a possibly empty body. The bytes are copied. */
    public void send(
            final ConnectedClient connection,
            final Kind kind,
            final MemorySegment head,
            final int headLength,
            final MemorySegment body,
            final long offset,
            final int length) {
        final Client client = clientOf(connection);
        final boolean isContested = areMessagesContested && kind == Kind.MESSAGE;
        if (client != null && isContested && !client.isInformed) {
            client.isInformed = true;
            manager.loaded().forEach(service -> service.reportQuorumLoss(connection.pid()));
        }
        if (client == null
                || (client.waiting.isEmpty()
                        && admit(connection.pid(), client, kind, isContested, /* isOverdue= */ false))) {
            connection.event(head, 0, headLength, body, offset, length);
            return;
        }
        if (client.waiting.isEmpty()) {
            client.waitingSinceNs = manager.timers.nowNs();
            timer.start(POLL_NS);
        }
        final MemorySegment bytes = Arena.ofAuto().allocate((long) headLength + length, Long.BYTES);
        MemorySegment.copy(head, 0, bytes, 0, headLength);
        MemorySegment.copy(body, offset, bytes, headLength, length);
        client.waiting.add(new Event(connection, kind, isContested, bytes, headLength));
        client.waitingBytes += bytes.byteSize() + EVENT_OVERHEAD;
        waitingBytes += bytes.byteSize() + EVENT_OVERHEAD;
        while (waitingBytes > CAPACITY) {
            // The connections have larger queues, and disconnect a client that exceeds them.
            final int pid =
                    Collections.max(clients.keySet(), Comparator.comparingLong(id -> clients.get(id).waitingBytes));
            sendWaiting(pid, clients.get(pid), /* isFull= */ true);
        }
    }

    /** Sends or queues an event of a quorum service, whose header has been written. */
    public void sendQuorumEvent(final ConnectedClient connection, final MessageWriter event) {
        send(connection, Kind.QUORUM, event.segment(), event.length(), event.segment(), 0, 0);
    }

    /** Returns whether an event may be sent now, and if so records that it is. */
    private boolean admit(
            final int pid, final Client client, final Kind kind, final boolean isContested, final boolean isOverdue) {
        final boolean awaitsQuorumRead =
                kind == Kind.MESSAGE && client.mayHaveUnreadQuorum && hasUnread(pid, Service::reportsQuorum);
        final boolean awaitsContestedRead =
                !isContested && client.mayHaveUnreadContested && hasUnread(pid, Service::deliversMessages);
        if ((awaitsQuorumRead || awaitsContestedRead) && !isOverdue) {
            return false;
        }
        client.mayHaveUnreadQuorum = kind == Kind.QUORUM || (kind == Kind.VIEW && client.mayHaveUnreadQuorum);
        client.isTracking |= kind == Kind.QUORUM;
        // A process that only queries may still be in the callback of its last message, until it has read the next
        // event.
        client.mayHaveUnreadContested &= kind == Kind.VIEW && !client.isTracking && !isOverdue;
        client.mayHaveUnreadContested |= isContested;
        return true;
    }

    private boolean hasUnread(final int pid, final Predicate<Service> services) {
        return clientsOf(pid, services).anyMatch(ConnectedClient::hasUnreadEvents);
    }

    private Stream<ConnectedClient> clientsOf(final int pid, final Predicate<Service> services) {
        return manager.dispatcher().clientsOf(services).filter(connection -> connection.pid() == pid);
    }

    /**
     * Disconnects an overdue process if it could read a contested message with quorum: one that it has not read yet, or one that
     * would overtake the report of the loss. Its quorum connections end too, because it may have that message in hand.
     *
     * @param next the event that is about to be sent, or {@code null}
     */
    private void disconnectIfMisled(final int pid, final Client client, final Event next) {
        final List<ConnectedClient> readers = clientsOf(pid, Service::deliversMessages)
                .filter(connection -> manager.loaded().noneMatch(service -> service.carriesQuorum(connection)))
                .toList();
        final boolean isContestedNext = next != null && next.isContested;
        final boolean isMisled = isContestedNext
                ? readers.contains(next.connection)
                        && client.mayHaveUnreadQuorum
                        && hasUnread(pid, Service::reportsQuorum)
                : client.mayHaveUnreadContested && readers.stream().anyMatch(ConnectedClient::hasUnreadEvents);
        if (isMisled) {
            LOGGER.warn("Disconnecting a client that has not read its events since this node was cut off: pid={}", pid);
            Stream.concat(readers.stream(), clientsOf(pid, Service::reportsQuorum))
                    .toList()
                    .forEach(ConnectedClient::close);
        }
    }

    private void poll() {
        clients.forEach((pid, client) -> {
            sendWaiting(pid, client, /* isFull= */ false);
            if (!areMessagesContested && client.waiting.isEmpty()) {
                if (isOverdue(client)) {
                    disconnectIfMisled(pid, client, null);
                }
                client.mayHaveUnreadContested &= hasUnread(pid, Service::deliversMessages) && !isOverdue(client);
            }
        });
        clients.values()
                .removeIf(
                        client -> !areMessagesContested && client.waiting.isEmpty() && !client.mayHaveUnreadContested);
        if (waitingBytes > 0 || (!areMessagesContested && !clients.isEmpty())) {
            timer.start(POLL_NS);
        }
    }

    private void sendWaiting(final int pid, final Client client, final boolean isFull) {
        final long nowNs = manager.timers.nowNs();
        for (Event event = client.waiting.peek(); event != null; event = client.waiting.peek()) {
            final boolean isOverdue = isFull || isOverdue(client);
            if (isOverdue) {
                disconnectIfMisled(pid, client, event);
            }
            if (!admit(pid, client, event.kind, event.isContested, isOverdue)) {
                return;
            }
            client.waiting.remove();
            client.waitingSinceNs = nowNs;
            waitingBytes -= event.bytes.byteSize() + EVENT_OVERHEAD;
            client.waitingBytes -= event.bytes.byteSize() + EVENT_OVERHEAD;
            if (manager.dispatcher().isConnected(event.connection)) {
                final int length = (int) event.bytes.byteSize() - event.headLength;
                event.connection.event(event.bytes, 0, event.headLength, event.bytes, event.headLength, length);
            }
        }
    }

    private boolean isOverdue(final Client client) {
        return manager.timers.nowNs() - client.waitingSinceNs >= effectiveNs("token") + effectiveNs("consensus");
    }

    private long effectiveNs(final String timeout) {
        return manager.config.getU32(TotemTunables.EFFECTIVE_PREFIX + timeout, 0) * 1_000_000L;
    }
}
