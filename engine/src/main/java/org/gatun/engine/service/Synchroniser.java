package org.gatun.engine.service;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.gatun.engine.config.model.NodeIds;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.totem.GroupName;
import org.gatun.engine.totem.MessageKind;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.TotemGroupSender;
import org.gatun.ipc.message.RequestHeader;
import org.slf4j.Logger;

/**
 * Synchronises the state of all services across the members after each configuration change, one service at a time.
 *
 * <p>Each member first lists its services in a service build message. The union of these lists is processed in
 * ascending order, one round per service. In a round, each member sends the service's data followed by a barrier.
 * Messages are totally ordered, so all data has been delivered once all barriers have arrived. A new configuration
 * aborts the process and restarts it.
 * <pre>
 *  state    event                           next     action
 *  any      regular configuration           BUILD    init each local service; send service build
 *  BUILD    last service build              PROCESS  merge the service lists
 *  PROCESS  the service is done             BARRIER  send barrier
 *  BARRIER  last barrier                    PROCESS  activate; go to the next service, or
 *                                           IDLE     complete after the last one
 *  PROCESS  configuration change            IDLE     abort the current service
 * </pre>
 * Another member's barrier may arrive while this node is still in PROCESS. Both messages belong to group {@code sync}:
 * <pre>
 *  offset  size  field     type      meaning
 *       0    16  header              {@link RequestHeader}: id 0 barrier, 1 service build
 *      16     4  rep       u32       ring id: representative
 *      20     8  seq       u64       ring id: sequence, not aligned
 *      28     4  -                   pad; a barrier ends here
 *      32     4  count     i32       number of services
 *      36     4  -                   pad
 *      40   512  services  i32[128]  service ids, ascending
 * </pre>
 * Source: corosync exec/sync.c. Not thread-safe.
 */
final class Synchroniser {
    private enum State {
        IDLE,
        BUILD,
        PROCESS,
        BARRIER
    }

    /** The round of one service. If only other members have loaded the service, its hooks do nothing. */
    private record Round(int id, String name, SyncService service) {}

    private static final Logger LOGGER = Loggers.get("SYNC");
    private static final int[] NO_NODES = {};

    private static final int BARRIER_ID = 0;
    private static final int BUILD_ID = 1;
    private static final int BARRIER_LENGTH = 32;
    private static final int BUILD_LENGTH = 552;
    private static final int REPRESENTATIVE = 16;
    private static final int SEQUENCE = 20;
    private static final int COUNT = 32;
    private static final int SERVICES = 40;
    private static final int SERVICES_MAX = 128;

    private final TotemGroupSender groups;
    private final Runnable onStarted;
    private final Runnable onCompleted;
    private final List<Round> local = new ArrayList<>();
    private final List<Round> rounds = new ArrayList<>();
    private final MessageWriter writer = new MessageWriter();

    private State state = State.IDLE;
    private RingId ringId = RingId.NONE;
    private int[] members = NO_NODES;
    private int[] transitional = NO_NODES;
    private boolean[] received = {};
    private int current;
    private boolean inProgress = true;
    private boolean buildUnsent;
    private boolean processed;
    private boolean isEager;

    /**
     * Creates a synchroniser, which counts as in progress until the first configuration has been synchronised.
     *
     * @param onStarted run on each configuration change, after which client requests must wait
     * @param onCompleted run when all services on all members have been synchronised
     */
    Synchroniser(final TotemGroupSender groups, final Runnable onStarted, final Runnable onCompleted) {
        this.groups = groups;
        this.onStarted = onStarted;
        this.onCompleted = onCompleted;
    }

    /** Registers a local service with its id and its name in the log, effective from the next regular configuration. */
    void add(final int id, final String name, final SyncService service) {
        local.add(new Round(id, name, service));
        local.sort(Comparator.comparingInt(Round::id));
    }

    /** Sets whether a round begins at once. In C corosync it begins after the next token visit, which costs a rotation. */
    void setEager(final boolean eager) {
        isEager = eager;
    }

    /** Returns whether synchronisation is in progress, in which case clients must wait. */
    boolean inProgress() {
        return inProgress;
    }

    /** Handles a configuration change reported by the ring. The member array is retained but not modified. */
    void onConfigurationChange(final boolean isTransitional, final RingId newRingId, final int[] newMembers) {
        if (inProgress) {
            abort();
        }
        inProgress = true;
        onStarted.run();
        if (isTransitional) {
            transitional = newMembers;
        } else {
            start(newRingId, newMembers);
        }
    }

    /** Handles a message in group {@code sync}. The content is untrusted. */
    void onMessage(final int nodeId, final MessageReader message) {
        if (message.length() < BARRIER_LENGTH
                || message.getInt(REPRESENTATIVE) != ringId.representative()
                || message.getLong(SEQUENCE) != ringId.sequence()) {
            return;
        }
        switch (message.getInt(RequestHeader.ID)) {
            case BUILD_ID -> onServiceBuild(nodeId, message);
            case BARRIER_ID -> onBarrier(nodeId);
            default -> LOGGER.warn("Discarded unknown sync message from node {}", Integer.toUnsignedString(nodeId));
        }
    }

    /** Continues the synchronisation after a token visit. */
    void onTokenSent() {
        if (state == State.BUILD && buildUnsent) {
            sendServiceBuild();
        } else if (state == State.PROCESS) {
            process();
        }
    }

    private void start(final RingId newRingId, final int[] newMembers) {
        ringId = newRingId;
        members = newMembers;
        received = new boolean[members.length];
        rounds.clear();
        rounds.addAll(local);
        current = 0;
        state = State.BUILD;
        sendServiceBuild();
        transitional = Arrays.stream(transitional)
                .filter(id -> NodeIds.contains(members, id))
                .toArray();
        local.forEach(round -> round.service.syncInit(transitional, members, ringId));
    }

    private void abort() {
        if (state == State.PROCESS) {
            rounds.get(current).service.syncAbort();
        }
        state = State.IDLE;
        ringId = RingId.NONE;
    }

    private void sendServiceBuild() {
        final int[] ids = local.stream().mapToInt(Round::id).toArray();
        writer.begin(BUILD_LENGTH).putInt(COUNT, ids.length).putInts(SERVICES, ids);
        buildUnsent = !send(BUILD_ID, writer);
        if (buildUnsent) {
            groups.requestTokenCallback();
        }
    }

    private void onServiceBuild(final int nodeId, final MessageReader message) {
        if (state != State.BUILD || message.length() < BUILD_LENGTH) {
            return;
        }
        final int count = message.getInt(COUNT);
        if (count < 0 || count > SERVICES_MAX) {
            LOGGER.warn("Invalid service list from node {}: count={}", Integer.toUnsignedString(nodeId), count);
            return;
        }
        for (int i = 0; i < count; i++) {
            addRound(message.getInt(SERVICES + (long) Integer.BYTES * i));
        }
        if (allReceived(nodeId)) {
            nextRound();
        }
    }

    private void addRound(final int id) {
        if (rounds.stream().noneMatch(round -> round.id == id)) {
            final String name = "Unknown External Service (id = " + Integer.toUnsignedString(id) + ')';
            rounds.add(new Round(id, name, new SyncService() {}));
            rounds.sort(Comparator.comparingInt(Round::id));
        }
    }

    private void onBarrier(final int nodeId) {
        if (state != State.PROCESS && state != State.BARRIER) {
            return;
        }
        // This node sends its barrier last in its round, so the barrier set can only be complete in state BARRIER.
        if (allReceived(nodeId) && state == State.BARRIER) {
            final Round round = rounds.get(current++);
            LOGGER.debug("Committing synchronization for {}", round.name);
            round.service.syncActivate();
            nextRound();
        }
    }

    private void nextRound() {
        if (current == rounds.size()) {
            state = State.IDLE;
            inProgress = false;
            onCompleted.run();
            return;
        }
        Arrays.fill(received, false);
        processed = false;
        state = State.PROCESS;
        if (isEager) {
            process();
        } else {
            groups.requestTokenCallback();
        }
    }

    private void process() {
        processed = processed || rounds.get(current).service.syncProcess();
        if (processed && send(BARRIER_ID, writer.begin(BARRIER_LENGTH))) {
            state = State.BARRIER;
        } else if (!rounds.get(current).service.isSyncSuspended()) {
            groups.requestTokenCallback();
        }
    }

    /** Completes a message with its header and the ring id, and returns false if the send queue is full. */
    private boolean send(final int id, final MessageWriter message) {
        final MemorySegment bytes = message.putHeader(id, message.length()).segment();
        message.putInt(REPRESENTATIVE, ringId.representative()).putLong(SEQUENCE, ringId.sequence());
        return groups.multicast(MessageKind.AGREED, GroupName.SYNC, bytes, 0, message.length(), bytes, 0, 0);
    }

    /** Records a message from a member and returns whether all members have now sent one. Non-members are ignored. */
    private boolean allReceived(final int nodeId) {
        boolean all = true;
        for (int i = 0; i < members.length; i++) {
            if (members[i] == nodeId) {
                received[i] = true;
            }
            all &= received[i];
        }
        return all;
    }
}
