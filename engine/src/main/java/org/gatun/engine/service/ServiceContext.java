package org.gatun.engine.service;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.function.ObjIntConsumer;
import org.gatun.engine.config.cmap.CmapCounter;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.totem.GroupName;
import org.gatun.engine.totem.MessageKind;
import org.gatun.engine.totem.QuorumRule;
import org.gatun.ipc.message.RequestHeader;

/**
 * Connects one loaded service to the engine: holds the handlers that it registers, and gives it access to the engine's
 * facilities.
 *
 * <p>An executive (node-to-node) message starts with a {@link RequestHeader} whose id is {@code service << 16 |
 * function}. Confined to the ring thread.
 */
public final class ServiceContext {
    /** An entry in the table of executive messages, with its {@code runtime.services} counters. */
    record ExecFunction(
            int minimumLength, ObjIntConsumer<MessageReader> handler, CmapCounter sent, CmapCounter received) {}

    final Service service;
    /** Indexed by function number. */
    final ArrayList<ExecFunction> functions = new ArrayList<>();

    private final ServiceManager manager;
    private ClientRequestType[] requests = {};

    ServiceContext(final ServiceManager manager, final Service service) {
        this.manager = manager;
        this.service = service;
    }

    /**
     * Registers the handler of an executive message. Functions must be registered in ascending order, from 0.
     *
     * @param minimumLength the length in bytes below which a message is ignored
     * @param handler called with each message and the id of its sender, in agreed order, including this node's own
     */
    public void onMessage(final int function, final int minimumLength, final ObjIntConsumer<MessageReader> handler) {
        final String key = "runtime.services." + service.name + '.' + function;
        functions.add(
                function,
                new ExecFunction(minimumLength, handler, config().counter(key + ".tx"), config().counter(key + ".rx")));
    }

    /** Registers the handlers of client requests, indexed by request id. */
    public void onRequests(final ClientRequestType... types) {
        requests = types;
    }

    /** Makes the service take part in the synchronisation after each membership change. */
    public void onSynchronisation(final SyncService hooks) {
        manager.synchroniser.add(service.id, service.fullName, hooks);
    }

    /** Returns the entry for a request id, or {@code null} if the id is unknown. */
    ClientRequestType requestType(final int id) {
        return id >= 0 && id < requests.length ? requests[id] : null;
    }

    public ConfigMap config() {
        return manager.config;
    }

    public ServiceTimers timers() {
        return manager.timers;
    }

    public ReloadBarrier reloadBarrier() {
        return manager.reloadBarrier;
    }

    public EventSequencer sequencer() {
        return manager.sequencer;
    }

    public NodeDirectory nodes() {
        return manager.nodes;
    }

    public EngineControl control() {
        return manager.control;
    }

    public int localNodeId() {
        return manager.groups.localNodeId();
    }

    /**
     * Returns the current ring members, including this node. The caller must not modify the array. Prefer this to the
     * {@code runtime.members} keys, which clients can overwrite.
     */
    public int[] members() {
        return manager.members();
    }

    /** Returns whether the ring has a member that the nodelist omits. Without a nodelist, none is omitted. */
    public boolean hasRemovedMember() {
        return !config().list("nodelist.node.").isEmpty()
                && Arrays.stream(members()).anyMatch(id -> nodes().addresses(id).isEmpty());
    }

    /** Returns whether service synchronisation is in progress. */
    public boolean synchronising() {
        return manager.synchroniser.inProgress();
    }

    /**
     * Multicasts an executive message that changes replicated state to this service on every member, including this
     * node. Joining nodes do not miss such messages.
     *
     * @return {@code false} if the send queue is full and nothing was sent
     */
    public boolean multicast(final int function, final MessageWriter message) {
        return multicast(function, message.length(), message);
    }

    /** Like {@link #multicast(int, MessageWriter)}, but the header declares only the first {@code size} bytes. */
    public boolean multicast(final int function, final int size, final MessageWriter message) {
        return multicast(function, size, MessageKind.NEW_PACKET, message, message.segment(), 0, 0);
    }

    /**
     * Multicasts an executive message that consists of a head and data. The bytes are copied.
     *
     * @param size the size in bytes that the header declares
     * @return {@code false} if the send queue is full and nothing was sent
     */
    public boolean multicast(
            final int function,
            final int size,
            final MessageKind kind,
            final MessageWriter head,
            final MemorySegment data,
            final long offset,
            final int length) {
        head.putHeader(service.id << 16 | function, size);
        functions.get(function).sent.increment();
        return manager.groups.multicast(
                kind, GroupName.SERVICES, head.segment(), 0, head.length(), data, offset, length);
    }

    /**
     * Sends a datagram to this service on another member, outside the total order. It may be lost.
     *
     * @param head the first part, whose first four bytes are overwritten with the service id
     */
    public void sendDatagram(
            final int nodeId, final MessageWriter head, final MemorySegment data, final long offset, final int length) {
        manager.groups.sendDatagram(nodeId, head.putInt(0, service.id).segment(), head.length(), data, offset, length);
    }

    /** Runs an action once after the next token visit, when the send queue has capacity again. */
    public void onNextToken(final Runnable action) {
        manager.afterToken.add(action);
        manager.groups.requestTokenCallback();
    }

    /** Re-evaluates client flow control. Called when the quorum state has changed. */
    public void flowControlChanged() {
        manager.flowControl.evaluate();
    }

    /** Passes the rule for the quorum that has been reported to the ring, which needs it for the fencing deadline. */
    public void updateQuorumRule(final QuorumRule rule) {
        manager.groups.updateQuorumRule(rule);
    }

    /** Loads another service. Must be called from {@link Service#start}. */
    public void load(final Service other) {
        manager.load(other);
    }
}
