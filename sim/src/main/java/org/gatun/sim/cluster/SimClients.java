package org.gatun.sim.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.gatun.engine.runtime.ClientServer;
import org.gatun.engine.service.ClientRequestDispatcher;
import org.gatun.engine.service.cpg.CpgService;
import org.gatun.ipc.server.RequestRateLimit;
import org.gatun.sim.plan.ClusterPlan;
import org.gatun.sim.plan.SimWorkload;
import org.gatun.sim.ring.RingEvent;

/**
 * The client processes of a simulated host, and the IPC server between them and the engine. One client tracks the
 * quorum, one may be a quorum device, and the others send the plan's workload. A client records an event at once, but
 * reacts only after the engine has woken it. Times are nanoseconds on the cluster's clock. Not thread-safe.
 */
public final class SimClients implements ClientServer {
    private static final long MS = 1_000_000L;
    private static final long NEVER = Long.MAX_VALUE;
    /** The bounds of the time that a client needs to wake up and send. */
    private static final int REACTION_MIN_NS = 5_000;

    private static final int REACTION_MAX_NS = 45_000;
    /** The time after which a client repeats a refused connection or join. */
    private static final long RETRY_NS = 100 * MS;

    /** The longest pause between two messages of {@link SimWorkload#SPARSE}. */
    private static final long PAUSE_MAX_NS = 40 * MS;

    private static final List<String> GROUPS = List.of("a", "b");
    private static final int SHORT_MESSAGE = 200;
    private static final int LONG_MESSAGE = 5000;
    private static final int MESSAGE_MAX = 1_000_000;

    ClientRequestDispatcher dispatcher;
    /** The last quorum notification of the running engine, or {@code null}. */
    QuorumClient.Notification quorum;
    /** The quorum device, or {@code null} if there is none or the engine does not accept clients yet. */
    SimQdevice device;

    private final SimHost host;
    private final ClusterPlan plan;
    private final Random random;
    /** Draws the times and lengths of single messages, and nothing that depends on the engine. */
    private final Random load;

    private final int groups;
    private final List<SimClient> members = new ArrayList<>();
    /** While the clients are late, what they will do on reading their group events; otherwise {@code null}. */
    private List<Runnable> unread;
    /** The last quorum notification that was sent to the group members, or {@code null}. */
    private QuorumClient.Notification sentQuorum;
    /** The last quorum notification that the clients have read, or {@code null}. */
    private QuorumClient.Notification readQuorum;

    /** The quorum connection of the group members, or {@code null} until they have one. */
    private QuorumClient applicationQuorum;
    /** Whether the engine has closed the connections of the group members, which therefore exit. */
    private boolean isDisconnected;

    private boolean throttled;
    private boolean tracksQuorum;
    private int lastPid = 100;
    private long events;
    private long eventsAtWakeUp;
    private long wakeUpNs = NEVER;
    private int toSend;
    /** The length of the {@link #toSend} messages if the plan has no workload. They are sent without a pause. */
    private int bulkLength;
    /** When the next single message is or was due. */
    private long submitNs = NEVER;

    /** When the pause after the last message of the workload ends. */
    private long pauseEndNs;

    private boolean submitted;
    private boolean sending = true;

    SimClients(final SimHost host, final ClusterPlan plan) {
        this.host = host;
        this.plan = plan;
        random = plan.random(12, host.id);
        load = plan.random(15, host.id);
        groups = plan.load == null ? 1 : GROUPS.size();
    }

    @Override
    public void setDispatcher(final ClientRequestDispatcher target) {
        dispatcher = target;
        submitNs = plan.load == null ? host.nowNs() : NEVER;
    }

    @Override
    public void open(final int serviceId, final String socketName) {
        setRate(serviceId, RequestRateLimit.NORMAL);
    }

    @Override
    public void close(final int serviceId) {
        throw new AssertionError("node " + host.id + " shuts down unexpectedly");
    }

    @Override
    public void setRate(final int serviceId, final RequestRateLimit rate) {
        if (serviceId == CpgService.ID
                && throttled != (rate == RequestRateLimit.OFF || rate == RequestRateLimit.OFF_2)) {
            throttled = !throttled;
            wake();
        }
    }

    @Override
    public void wakeClients() {
        if (eventsAtWakeUp != events) {
            eventsAtWakeUp = events;
            wake();
        }
    }

    @Override
    public int doWork(final long nowNs) {
        wakeClients();
        return 0;
    }

    @Override
    public long nextDeadlineNs(final long nowNs) {
        return eventsAtWakeUp != events ? nowNs : ClientServer.super.nextDeadlineNs(nowNs);
    }

    /** Serves the requests that are due. */
    void serveRequests() {
        if (nextNs() <= host.nowNs()) {
            wakeUpNs = NEVER;
            serve(host.nowNs());
        }
    }

    void onEvent() {
        events++;
    }

    /** Returns how many events these clients have received. */
    public long events() {
        return events;
    }

    /** Makes the clients late. Only the check of uniform delivery notices that: the traces still record events at once. */
    void stopReading() {
        unread = new ArrayList<>();
    }

    void resumeReading(final boolean isQuorumFirst) {
        readQuorum = isQuorumFirst ? sentQuorum : readQuorum;
        unread.forEach(Runnable::run);
        unread = null;
        readQuorum = sentQuorum;
    }

    /** Discards the events that the group members have not read. New ones replace them. */
    void onApplicationDisconnected() {
        isDisconnected = true;
        if (unread != null) {
            unread.clear();
        }
        readQuorum = null;
        sentQuorum = null;
        wake();
    }

    /** Runs an action when the clients read a group event that has just been sent. */
    void read(final Runnable action) {
        if (unread == null) {
            action.run();
        } else {
            unread.add(action);
        }
    }

    boolean hasUnreadEvents(final int serviceId) {
        return unread != null
                && (serviceId == CpgService.ID ? !unread.isEmpty() : !Objects.equals(readQuorum, sentQuorum));
    }

    boolean believeInQuorum() {
        return readQuorum != null && readQuorum.quorate();
    }

    /** Makes the clients run soon. */
    void wake() {
        wakeUpNs = Math.min(wakeUpNs, host.nowNs() + random.nextInt(REACTION_MIN_NS, REACTION_MAX_NS));
    }

    /** Returns when a client runs next. */
    long nextNs() {
        return device == null ? wakeUpNs : Math.min(wakeUpNs, device.nextPollNs);
    }

    private void serve(final long nowNs) {
        if (!tracksQuorum) {
            tracksQuorum = new QuorumClient(host, SimConnection.TOOLS_PID, this::onQuorum).track();
            if (!tracksQuorum) {
                return;
            }
        }
        if (isDisconnected) {
            isDisconnected = false;
            replaceAll();
            applicationQuorum.disconnect();
            applicationQuorum = null;
            submitted = false;
        }
        if (applicationQuorum == null) {
            applicationQuorum = new QuorumClient(host, SimConnection.APPLICATION_PID, this::onApplicationQuorum);
            applicationQuorum.track();
        }
        if (device == null && plan.device) {
            device = new SimQdevice(host);
            device.register();
        }
        if (device != null) {
            device.doWork(nowNs);
        }
        while (members.size() < groups && !throttled) {
            final SimClient client = new SimClient(
                    host,
                    ++lastPid,
                    GROUPS.get(members.size()),
                    plan.safe && !members.isEmpty(),
                    plan.load == null ? MESSAGE_MAX : plan.load.length);
            if (!client.join()) {
                wakeUpNs = Math.min(wakeUpNs, nowNs + RETRY_NS);
                break;
            }
            members.add(client);
        }
        // After a pause, the first client in turn sends the only message.
        final boolean isReversed = plan.load == SimWorkload.SPARSE && random.nextInt(4) == 0;
        for (final SimClient client : isReversed ? members.reversed() : members) {
            if (plan.load == null) {
                sendSingle(client, nowNs);
            } else {
                fillWindow(client, nowNs);
            }
        }
    }

    private void fillWindow(final SimClient client, final long nowNs) {
        while (toSend > 0 && client.isMember() && client.inFlight() < plan.load.window) {
            if (throttled) {
                client.refused(!host.engine.synchronised);
                return;
            }
            if (nowNs < pauseEndNs) {
                wakeUpNs = Math.min(wakeUpNs, pauseEndNs);
                return;
            }
            multicast(client, random.nextInt(plan.load.length));
            if (plan.load == SimWorkload.SPARSE) {
                pauseEndNs = nowNs + random.nextLong(PAUSE_MAX_NS >> random.nextInt(4));
            }
        }
    }

    private void sendSingle(final SimClient client, final long nowNs) {
        if (submitted && client.inFlight() == 0) {
            submitted = false;
            host.cluster.observer.delivered(nowNs, host.id, submitNs);
            submitNs = toSend > 0 ? nowNs : sending ? nowNs + nextPauseNs() : NEVER;
        }
        if (submitNs > nowNs) {
            wakeUpNs = Math.min(wakeUpNs, submitNs);
        } else if (!submitted && client.isMember() && !throttled) {
            submitted = true;
            multicast(
                    client,
                    toSend > 0 ? bulkLength : load.nextInt(load.nextInt(3) == 0 ? LONG_MESSAGE : SHORT_MESSAGE));
        }
    }

    private long nextPauseNs() {
        final long tokenNs = host.ring().parameters().token() * MS;
        return 1 + load.nextLong(plan.busy ? tokenNs / 2 : 3 * tokenNs);
    }

    private void multicast(final SimClient client, final int length) {
        toSend = Math.max(0, toSend - 1);
        host.cover(RingEvent.MESSAGE_SUBMITTED);
        client.multicast(length, !host.engine.synchronised);
    }

    private void onQuorum(final QuorumClient.Notification notice) {
        quorum = notice;
        host.cluster.uniform.onQuorum(host.id, notice.ring(), notice.members(), notice.quorate());
        final List<Integer> nodes = notice.members();
        host.cluster.observer.quorum(host.nowNs(), host.id, notice.ring().sequence(), nodes, notice.quorate());
        // With two_node, a tie breaker or a device, quorate rings without a common member are possible by design.
        final boolean breaksTies = plan.twoNode || plan.autoTieBreaker || plan.device;
        if (!notice.quorate() || !breaksTies || 2 * nodes.size() > plan.nodes()) {
            host.cluster.trace().process(host.id).quorum(notice.ring(), notice.quorate());
        } else if (plan.device && (device == null || !device.castsVoteFor(notice.ring()))) {
            throw new AssertionError("node " + host.id + " is quorate in " + nodes + " without the device's vote");
        }
    }

    private void onApplicationQuorum(final QuorumClient.Notification notice) {
        sentQuorum = notice;
        readQuorum = unread == null ? notice : readQuorum;
        if (!notice.quorate()) {
            host.cluster.observer.applicationLostQuorum(host.nowNs(), host.id);
        }
        members.forEach(client -> client.trace.quorumRing(notice.ring()));
    }

    /** Ends all clients, because their engine has stopped. */
    void onEngineStopped() {
        members.forEach(client -> client.trace.fail());
        members.clear();
        if (device != null) {
            host.cluster.arbiter.onChange();
        }
        device = null;
        quorum = null;
        readQuorum = null;
        sentQuorum = null;
        applicationQuorum = null;
        isDisconnected = false;
        tracksQuorum = false;
        submitted = false;
    }

    /** Marks the traces as complete. */
    void settled() {
        members.forEach(client -> client.trace.settled());
    }

    /** Makes one client leave its group or crash. A new client replaces it. */
    void endOne(final boolean gracefully) {
        if (!members.isEmpty() && !throttled) {
            members.removeLast().exit(gracefully);
            wake();
        }
    }

    /** Crashes all group members, abandoning their in-flight messages. New clients replace them. */
    public void replaceAll() {
        while (!members.isEmpty()) {
            members.removeLast().exit(/* gracefully= */ false);
        }
        wake();
    }

    /** Requests a cluster-wide reload, like {@code corosync-cfgtool -R}. */
    public void requestReload() {
        requestReload(() -> {});
    }

    /** Requests a cluster-wide reload, and runs an action when the engine has confirmed it. */
    public void requestReload(final Runnable whenDone) {
        new ReloadClient(host, whenDone).requestReload();
        host.wake();
    }

    /** Sets the number of messages of the plan's workload that the clients have yet to send. */
    public void send(final int messages) {
        toSend = messages;
        wake();
    }

    /** Sends a series of single messages, each of up to a million bytes, without a pause between them. */
    public void sendBulk(final int messages, final int length) {
        toSend = messages;
        bulkLength = length;
        submitNow();
    }

    /** Makes the next single message due now, unless the client is waiting already. */
    public void submitNow() {
        submitNs = Math.min(submitNs, host.nowNs());
        wake();
    }

    /** Makes the next single message the last. */
    public void finishSending() {
        sending = false;
        submitNow();
    }

    /** Returns true if a single message that was due at or before the given time has not been delivered yet. */
    public boolean waitsSince(final long timeNs) {
        return submitNs <= timeNs;
    }

    /** Returns true if all clients are group members, and all messages of the workload have been delivered to their senders. */
    public boolean areDone() {
        return members.size() == groups
                && toSend == 0
                && members.stream().allMatch(client -> client.isMember() && client.inFlight() == 0);
    }

    /** Returns true if IPC flow control keeps the group members from sending. */
    public boolean areThrottled() {
        return throttled;
    }

    @Override
    public String toString() {
        return (quorum != null && quorum.quorate() ? "quorate, " : "")
                + members.stream().filter(SimClient::isMember).count() + " clients, "
                + toSend + " messages to send, "
                + members.stream().mapToInt(SimClient::inFlight).sum() + " in flight";
    }
}
