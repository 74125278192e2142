package org.gatun.engine.totem.srp;

import java.lang.foreign.MemorySegment;
import org.gatun.engine.config.TotemParameters;
import org.gatun.engine.totem.Capability;

/**
 * What this node multicasts on a visit of the token: messages that wait in the send queues, those that others ask for,
 * in a recovery those of the old ring; and how many, by the flow control. One thread; allocates nothing once warm.
 */
final class Sending {
    private static final int SEND_BYTES = 4_194_304;
    /**
     * Visits without anything new of others after which they count as silent: one in a conversation may only be late.
     */
    private static final int SILENT = 4;
    /** Room beside the packet: the header of the frame, and that of a recovery frame that carries it. */
    private static final int FRAME_OVERHEAD = 2 * Mcast.LENGTH;

    private final Ring ring;
    private final FrameStore frames;
    private final Reception reception;
    private final RecoveryFrames recoveryFrames;
    private final FrameQueue fresh;
    private final FrameQueue freshTrans;
    private final VisitBudget budget;
    /** The services synchronise: only what they send themselves goes out. */
    private boolean waitingTransAck = true;
    private MessageRestart restart = MessageRestart.NONE;
    private int claimed = FrameStore.NONE;
    /** What the members would send again together exceeds the numbers that a recovery has. */
    private boolean sparing;
    /** The token's seq at the end of the last visit. */
    private int seqAtLastVisit;
    private int silentVisits;
    private int globalSeqno;
    private boolean sentNew;
    private int trc;
    private int pbl;
    private int cbl;

    Sending(final Ring ring, final Reception reception, final RecoveryFrames recoveryFrames) {
        this.ring = ring;
        this.frames = ring.frames;
        this.reception = reception;
        this.recoveryFrames = recoveryFrames;
        this.budget = new VisitBudget(ring.parameters().netMtu());
        final int capacity = SEND_BYTES / ring.parameters().netMtu();
        this.fresh = new FrameQueue(capacity);
        this.freshTrans = new FrameQueue(capacity);
    }

    // ---- what the group layer sends

    void setMessageRestart(final MessageRestart messageRestart) {
        restart = messageRestart;
    }

    int queueCapacity() {
        return fresh.capacity();
    }

    int available() {
        final int inQueue = sendQueue().capacity() - sendQueue().size() - 2;
        final int inStore = frames.remaining(ring.parameters().netMtu() + FRAME_OVERHEAD) - 1;
        return Math.max(0, Math.min(inQueue, inStore));
    }

    /** Takes a frame for the next message; {@code false} when the queue is full. */
    boolean claim() {
        if (sendQueue().isFull()) {
            return false;
        }
        if (claimed == FrameStore.NONE) {
            claimed = frames.allocate(ring.parameters().netMtu() + FRAME_OVERHEAD);
        }
        return claimed != FrameStore.NONE;
    }

    MemorySegment claimedSegment() {
        return frames.segment(claimed);
    }

    long claimedPayload() {
        return frames.offset(claimed) + Mcast.LENGTH;
    }

    void commit(final int payloadLength, final boolean isSafe) {
        if (claimed == FrameStore.NONE) {
            throw new IllegalStateException("no frame was claimed");
        }
        Mcast.write(frames.segment(claimed), frames.offset(claimed), TotemHeader.NOT_ENCAPSULATED, ring.myId, isSafe
            ? Mcast.SAFE : Mcast.AGREED);
        frames.setLength(claimed, Mcast.LENGTH + payloadLength);
        sendQueue().add(frames.compact(claimed));
        claimed = FrameStore.NONE;
        ring.counters.mcastTx++;
    }

    private FrameQueue sendQueue() {
        return waitingTransAck ? freshTrans : fresh;
    }

    void synchronising() {
        waitingTransAck = true;
    }

    void synchronised() {
        waitingTransAck = false;
    }

    // ---- a visit of the token, in this order

    /**
     * The token has come. Its number grows by one from node to node.
     *
     * @param waited whether it may have been held since the last visit
     */
    void beginVisit(final OrfToken token, final boolean waited, final long nowNs) {
        budget.begin(ring.parameters().maxMessages(), ring.network.room(),
            Integer.divideUnsigned(token.tokenSeq, ring.newMembers().size()), token.backlog != pbl, waited, nowNs);
        silentVisits = token.seq == seqAtLastVisit ? Math.min(SILENT, silentVisits + 1) : 0;
    }

    /** How many messages this visit allows, before retransmissions are subtracted. */
    int allowed(final OrfToken token) {
        final TotemParameters p = ring.parameters();
        int allowed = p.maxMessages();
        final int window = p.windowSize() - token.fcc;
        if (Integer.compareUnsigned(allowed, window) > 0) {
            allowed = window;
        }
        cbl = switch (ring.state()) {
            case OPERATIONAL -> sendQueue().size();
            case RECOVERY -> recoveryFrames.left();
            default -> 0;
        };
        final int others = token.backlog + cbl - pbl;
        if (others != 0) {
            final int share = Integer.divideUnsigned(p.windowSize() * pbl, others);
            if (share > 0 && Integer.compareUnsigned(allowed, share) > 0) {
                allowed = share;
            }
        }
        return allowed;
    }

    /** Sends again what the token asks for, at most {@code allowed} frames; their number. */
    int serveRetransmitList(final OrfToken token, final int allowed) {
        recoveryFrames.flushed();
        int served = 0;
        int i = 0;
        while (i < token.entries && served < allowed) {
            final int handle = ring.isMyRing(token.entryRep[i], token.entryRing[i])
                ? reception.frame(token.entrySeq[i]) : FrameStore.NONE;
            if (handle == FrameStore.NONE) {
                i++;
                continue;
            }
            if (!budget.take(frames.length(handle))) {
                break;
            }
            if (served == 0) {
                ring.network.sendsAgain();
            }
            ring.transport.multicast(frames.segment(handle), frames.offset(handle), frames.length(handle));
            ring.counters.mcastRetx++;
            token.removeEntry(i);
            served++;
        }
        return served;
    }

    /**
     * Multicasts at most {@code allowed} waiting messages and brings fcc and backlog of the token up to date.
     *
     * @param before messages that went on the same visit
     */
    void sendMessages(final OrfToken token, final int allowed, final int before, final long nowNs) {
        int left = allowed;
        final boolean recovering = ring.state() == RingState.RECOVERY;
        // What is to be recovered may be all that a ring's window held, and nothing of it is freed before it is there:
        // it may use all numbers.
        final int edge =
            reception.lastReleased() + SortQueue.SIZE - left - (recovering ? 0 : ring.parameters().windowSize());
        if (SequenceNumbers.less(edge, token.seq)) {
            left = 0;
        }
        if (recovering) {
            ring.timers.arm(RingTimers.TOKEN_RETRANSMIT, ring.parameters().tokenRetransmit(), nowNs);
            recoveryFrames.passSentAgain();
            if (sparing && (token.seq != seqAtLastVisit || token.seq != reception.aru())) {
                left = 0;
            }
        }
        int sent = 0;
        while (sent < left && reception.hasRoom(token.seq + 1)) {
            final int handle = recovering ? recoveryFrames.wrapNext() : nextFresh();
            if (handle == FrameStore.NONE) {
                break;
            }
            token.seq++;
            final MemorySegment s = frames.segment(handle);
            final long o = frames.offset(handle);
            Mcast.stamp(s, o, token.seq, globalSeqno++, ring.rep(), ring.seq());
            reception.addOwn(token.seq, handle);
            if (!ring.isIsolated(nowNs)) {
                ring.transport.multicast(s, o, frames.length(handle));
            }
            ring.counters.mcastRx++;
            sent++;
        }
        seqAtLastVisit = token.seq;
        sentNew = sent > 0;
        final int total = before + sent;
        token.fcc += total - trc;
        token.backlog += cbl - pbl;
        trc = total;
        pbl = cbl;
    }

    private int nextFresh() {
        if (!waitingTransAck && restart.nextLength() > 0) {
            return nextOfRestart();
        }
        final FrameQueue queue = sendQueue();
        if (queue.isEmpty() || !budget.take(frames.length(queue.first()))) {
            return FrameStore.NONE;
        }
        final int handle = queue.remove();
        if (!waitingTransAck) {
            restart.onDequeued(frames.segment(handle), frames.offset(handle) + Mcast.LENGTH);
        }
        if (!ring.supports(Capability.SAFE_DELIVERY)) {
            Mcast.setAgreed(frames.segment(handle), frames.offset(handle));
        }
        return handle;
    }

    /** The packet is agreed even if its message is safe: the last fragment holds up the delivery. */
    private int nextOfRestart() {
        final int length = Mcast.LENGTH + restart.nextLength();
        final int handle = budget.take(length) ? frames.allocate(length) : FrameStore.NONE;
        if (handle != FrameStore.NONE) {
            Mcast.write(frames.segment(handle), frames.offset(handle), TotemHeader.NOT_ENCAPSULATED, ring.myId,
                Mcast.AGREED);
            restart.writeNext(frames.segment(handle), frames.offset(handle) + Mcast.LENGTH);
            ring.counters.mcastTx++;
        }
        return handle;
    }

    /** Whether no other node has sent anything for some rotations. */
    boolean areOthersSilent() {
        return silentVisits >= SILENT;
    }

    /** Messages of the last visit, those sent again included. */
    int sentOnVisit() {
        return trc;
    }

    /**
     * Whether no message of any node waits for the next visit, as far as the token tells; after {@link #sendMessages}.
     */
    boolean nobodyWaits(final OrfToken token) {
        return token.backlog == pbl && sendQueue().isEmpty();
    }

    /** Whether new messages left on the last visit of the token. */
    boolean hasSentNew() {
        return sentNew;
    }

    // ---- recovery

    /** The tokens of another ring come from now on. */
    void beginRecovery() {
        sparing = false;
        seqAtLastVisit = ring.firstSeq - 1;
        trc = 0;
        pbl = 0;
        cbl = 0;
    }

    /**
     * Sends again each message of the old ring from {@code low} + 1 to {@code high} that is here; their number. Each
     * member does so, but nothing is freed in a recovery: when all of them together would need more numbers than the
     * window has, this one lets the others send, and sends what is missing when they have nothing more. (Two nodes of
     * corosync with more than half the window each never end.)
     *
     * @param senders number of these members
     * @param mixed   whether the ring has a C member; see {@link RecoveryFrames#originate}
     */
    int originate(final int low, final int high, final int senders, final boolean mixed) {
        final int range = high - low;
        sparing = (long)range * senders > SortQueue.SIZE - ring.parameters().windowSize()
            - ring.parameters().maxMessages();
        return Integer.compareUnsigned(range, SortQueue.SIZE) >= 0 ? 0
            : recoveryFrames.originate(low, high, sparing || !mixed);
    }

    /** Whether old messages are still to be sent again by this node. */
    boolean hasToSendAgain() {
        return recoveryFrames.left() > 0;
    }
}
