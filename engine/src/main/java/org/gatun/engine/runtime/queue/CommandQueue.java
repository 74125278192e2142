package org.gatun.engine.runtime.queue;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.gatun.engine.runtime.queue.QueueSlot.Kind;
import org.gatun.engine.totem.GroupName;
import org.gatun.engine.totem.MessageKind;
import org.gatun.engine.totem.QuorumRule;
import org.gatun.engine.totem.SendQueue;
import org.gatun.engine.totem.SendQueueLevel;
import org.gatun.engine.totem.TotemGroupSender;
import org.gatun.engine.totem.pg.GroupLayer;
import org.gatun.natives.memory.SegmentView;

/**
 * Carries messages and commands from the service agent to the ring agent, and acts as the services' proxy for the ring.
 *
 * <p>There are two FIFO lanes. Messages multicast during a synchronisation use the synchronisation lane. All others use
 * the ordinary lane, which the ring agent does not drain while it waits for a synchronisation to end. A message
 * accepted before the services saw a new configuration therefore cannot be interleaved with synchronisation messages,
 * and a full send queue cannot block the synchronisation.
 *
 * <p>An ordinary message that need not wait is packed at once, which saves a copy. The ring synchronises at least as long
 * as the services do, so that never happens to a message of the synchronisation.
 *
 * <p>Messages that wait in a lane count against the free capacity of the ring's send queue. If that queue is full, a
 * message stays at the head of its lane, so nothing is lost. Confined to the engine's thread.
 */
public final class CommandQueue implements TotemGroupSender {
    /** The bytes that the services' group header adds to each message body. */
    private static final int NAME_BYTES = 1;
    /** The lane usage in percent from which {@link #reserve} fails. The rest is reserved for services and commands. */
    private static final int REJECT_PERCENT = 90;
    /** The bytes that packing adds to each message: the group header and the length field. */
    private static final int PACKING_BYTES = 7;
    /** The slots reserved for commands, which cannot be rejected. */
    private static final int COMMAND_SLOTS = 256;

    private final SpscQueue ordinary;
    private final SpscQueue synchronisation;
    private final SegmentView headView = new SegmentView();
    private final SegmentView bodyView = new SegmentView();
    private final SendQueue ring;
    private final Runnable onSynchronised;
    private SendQueueLevel level = SendQueueLevel.GOOD;
    private int reserved;
    private long configurations;
    private boolean synchronising;
    private QuorumRule forwardedRule = QuorumRule.NONE;

    /** The bytes of the send queue that the messages in the lanes will occupy. */
    private int bytesWaiting;

    /** Only the latest rule matters, so it bypasses the lanes. */
    private QuorumRule quorumRule = QuorumRule.NONE;

    /**
     * Creates the queue.
     *
     * @param arena owns the buffers of the lanes
     * @param onSynchronised run when the services report that their synchronisation is complete
     */
    public CommandQueue(final Arena arena, final SendQueue ring, final Runnable onSynchronised) {
        this.ordinary = new SpscQueue(arena);
        this.synchronisation = new SpscQueue(arena);
        this.ring = ring;
        this.onSynchronised = onSynchronised;
    }

    @Override
    public int localNodeId() {
        return ring.localNodeId();
    }

    @Override
    public boolean multicast(
            final MessageKind kind,
            final GroupName group,
            final MemorySegment head,
            final long headOffset,
            final int headLength,
            final MemorySegment body,
            final long bodyOffset,
            final int bodyLength) {
        if (ordinary.isEmpty()
                && !ring.isSynchronising()
                && ring.multicast(kind, group, head, headOffset, headLength, body, bodyOffset, bodyLength)) {
            return true;
        }
        // Check here: if the group layer rejected it later, more than the caller would fail.
        GroupLayer.checkLength(group, headLength + bodyLength);
        final SpscQueue lane = lane();
        final QueueSlot event = lane.tryClaim(Kind.MESSAGE, headLength + bodyLength, COMMAND_SLOTS);
        if (event == null) {
            return false;
        }
        event.group = group;
        event.messageKind = kind;
        final long offset = lane.payloadOffset(event);
        lane.payloads().putBytes(offset, headView.wrap(head), headOffset, headLength);
        lane.payloads().putBytes(offset + headLength, bodyView.wrap(body), bodyOffset, bodyLength);
        bytesWaiting += packedBytes(kind, headLength + bodyLength);
        lane.publish();
        return true;
    }

    @Override
    public int reserve(final int bodyBytes) {
        if (bodyBytes + NAME_BYTES >= ring.maximumBytes()) {
            return -1;
        }
        final int units = units(bodyBytes);
        if (ordinary.percentUsed() >= REJECT_PERCENT || units > freeUnits()) {
            return 0;
        }
        reserved += units;
        return units;
    }

    @Override
    public void release(final int units) {
        reserved -= units;
    }

    @Override
    public SendQueueLevel queueLevel() {
        level = level.at(Math.max(ordinary.percentUsed(), 100 - freeUnits() * 100 / ring.capacity()));
        return level;
    }

    @Override
    public void synchronisationComplete() {
        command(synchronisation, Kind.SYNCHRONISATION_COMPLETE);
        synchronising = false;
        onSynchronised.run();
    }

    @Override
    public void requestTokenCallback() {
        commandOnce(lane(), Kind.TOKEN_CALLBACK);
    }

    @Override
    public void forceGather() {
        commandOnce(synchronisation, Kind.FORCE_GATHER);
    }

    @Override
    public void updateQuorumRule(final QuorumRule rule) {
        quorumRule = rule;
    }

    /** Returns the units that are currently reserved. */
    public int reserved() {
        return reserved;
    }

    /** Records that the numbered configuration change is about to be delivered to the services. */
    public void configurationReported(final long number) {
        configurations = number;
        synchronising = true;
    }

    /** Returns a counter that increases whenever either lane publishes an entry. */
    public long published() {
        return ordinary.published() + synchronisation.published();
    }

    /**
     * Passes messages and commands to the ring, stopping early if its send queue is full.
     *
     * @param configurationCount the number of the ring's latest configuration change; the end of an earlier
     *     synchronisation is ignored
     * @param limit the maximum number to take from each lane
     * @return the number passed on
     */
    public int poll(final long configurationCount, final int limit) {
        if (forwardedRule != quorumRule) {
            forwardedRule = quorumRule;
            ring.updateQuorumRule(forwardedRule);
        }
        int count = poll(synchronisation, configurationCount, limit);
        if (!ring.isSynchronising()) {
            count += poll(ordinary, configurationCount, limit);
        }
        return count;
    }

    private int poll(final SpscQueue lane, final long configurationCount, final int limit) {
        int count = 0;
        QueueSlot event;
        while (count < limit && (event = lane.peek()) != null) {
            switch (event.kind) {
                case MESSAGE -> {
                    final MemorySegment payloads = lane.payloads().segment();
                    if (!ring.multicast(
                            event.messageKind,
                            event.group,
                            payloads,
                            lane.payloadOffset(event),
                            event.length,
                            payloads,
                            0,
                            0)) {
                        return count;
                    }
                    bytesWaiting -= packedBytes(event.messageKind, event.length);
                }
                case SYNCHRONISATION_COMPLETE -> {
                    if (event.configuration == configurationCount) {
                        ring.synchronisationComplete();
                    }
                }
                case TOKEN_CALLBACK -> ring.requestTokenCallback();
                case FORCE_GATHER -> ring.forceGather();
                default -> throw new IllegalStateException("unexpected command: kind=" + event.kind);
            }
            lane.take(event);
            count++;
        }
        return count;
    }

    private int freeUnits() {
        final int waiting = Math.ceilDiv(bytesWaiting, ring.bytesPerUnit());
        return Math.max(0, ring.freeUnits() - waiting - reserved);
    }

    private SpscQueue lane() {
        return synchronising ? synchronisation : ordinary;
    }

    /** Returns the bytes of the send queue that a message will occupy. */
    private int packedBytes(final MessageKind kind, final int length) {
        return length + (kind == MessageKind.NEW_PACKET ? ring.bytesPerUnit() : PACKING_BYTES);
    }

    private int units(final int bodyBytes) {
        return (bodyBytes + NAME_BYTES) / ring.bytesPerUnit() + 1;
    }

    /**
     * Queues a command unless an identical one is last in the lane. Clients can trigger commands faster than the ring
     * agent consumes them.
     */
    private void commandOnce(final SpscQueue lane, final Kind kind) {
        if (!lane.endsWith(kind)) {
            command(lane, kind);
        }
    }

    private void command(final SpscQueue lane, final Kind kind) {
        final QueueSlot event = lane.tryClaim(kind, 0);
        if (event == null) {
            throw new IllegalStateException("the command queue is full: kind=" + kind);
        }
        event.configuration = configurations;
        lane.publish();
    }
}
