package org.gatun.engine.transport.knet.link;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import org.gatun.engine.config.model.IpAddressFormatter;
import org.gatun.engine.config.model.NodeEntry;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.transport.SendResult;
import org.gatun.engine.transport.UdpEndpoint;
import org.gatun.engine.transport.knet.frame.KnetFrame;
import org.slf4j.Logger;

/**
 * Moves one link to the addresses of a reloaded configuration while it carries traffic. A <i>path</i> is a local and a
 * remote address. The link sends on its <i>current</i> path, and receives on all paths that it holds. While it holds
 * more than one, it compares them in <i>rounds</i>, each of which sends one challenge on every path. A path <i>misses</i>
 * a round if its answer is lost, or much later than the first. Single challenges cannot reveal a slow port or a short
 * queue, so the test ends with a <i>train</i>: a burst of long challenges on both paths. The invariants are:
 *
 * <ol>
 *   <li>Paths come only from the configuration. A node answers a challenge only for a path that it holds, and on it.
 *   <li>A path becomes current only if it has answered the latest round, with a frame that names both its addresses and
 *       the round's nonce. It therefore works in both directions, and a replayed frame cannot validate it.
 *   <li>A round without any answer is repeated and not counted, so a paused or absent peer discredits no path.
 *   <li>A node holds each path on which it has sent or answered, until that path is silent while both ends use the
 *       <i>configured</i> one. Each end can therefore choose its path alone, in whichever order they reload.
 * </ol>
 *
 * <pre>
 *  state      event                                                          next state
 *  any        a reload configures another path                               STABLE if only that path is held, MOVED if
 *                                                                            it is current, otherwise TESTING
 *  TESTING    the configured path missed no more of 64 rounds than the       TRAIN
 *             current one
 *  TRAIN      3 rounds later that still holds, and it has lost at most 2     MOVED
 *             more of the train than the current one
 *  TRAIN      it has lost the whole of a long train, as with a smaller MTU   TESTING; the next train is short
 *  TRAIN      any other result                                               HOLD_DOWN
 *  MOVED      it missed twice as many as another path, and 3 more            HOLD_DOWN, on the other path
 *  any        the current path missed 3 rounds in a row, and another none    the other path becomes current: MOVED if it
 *                                                                            is configured, HOLD_DOWN after MOVED
 *  HOLD_DOWN  its time, which doubles with each fallback, is over; a reload  TESTING
 *  MOVED      the peer has moved too, and another path is silent for 8       that path is released; STABLE after the last
 *             rounds, or this host can no longer send on it
 * </pre>
 *
 * <p>There are two rounds per ping interval. While they point to a change of path, they run back to back, within the
 * {@link ControlBudget}. Source: RFC 9000, sections 8.2 and 9. Confined to the ring thread.
 */
public final class PathMigration {
    private static final Logger LOG = Loggers.get("KNET");
    private static final long WARNING_NS = 3_000_000_000L;
    private static final long NEVER = Long.MAX_VALUE;
    /** The rounds that are compared. A path with 5 % loss answers them all in one of 700 attempts. */
    private static final int WINDOW = Long.SIZE;
    /** The missed rounds that are not chance, as kPacketThreshold of RFC 9002. */
    private static final int THRESHOLD = 3;
    /** With the default ping interval, these take one token timeout. */
    private static final int SILENT_ROUNDS = 8;
    /** The limits of the hold-down time, in ping intervals. It keeps a path that fails only under load from flapping. */
    private static final int HOLD_DOWN_MIN = 16;

    private static final int HOLD_DOWN_MAX = 1024;

    private final PeerLink link;
    private final RetransmitTimer timer;
    /** The newest first, so that a full queue that they share does not count against the configured one. */
    private final List<Path> paths = new ArrayList<>();

    private Path configured;
    private Path current;
    /** Whether either end may be sending on the configured path. That is so for all other held paths. */
    private boolean isShared = true;
    /** Whether the peer's last answer on the configured path was that it has configured that path, and sends on it. */
    private boolean hasPeerMoved;

    /** The rounds since the current or the configured path changed, up to {@link #WINDOW}. */
    private int rounds;
    /** The start of this round, which may be in the future. It also makes the round's nonce unique. */
    private long roundNs;
    /** The arrival of this round's first answer. */
    private long answerNs = NEVER;

    /** The rounds until the train is judged, or 0 outside TRAIN. Unlike a timeout, rounds wait for a paused peer. */
    private int trainRounds;
    /** The nonce of the train's first challenge. The others count up from it. */
    private long trainNonce;

    private boolean isTrainShort;

    private int holdDownIntervals;
    private long holdDownEndNs;
    private long warningNs = NEVER;
    private boolean isCompletionLogged;
    private String localKey;
    private String peerKey;

    /** A pair of addresses, and its results in the latest rounds. */
    static final class Path {
        final LinkSocket socket;
        final UdpEndpoint endpoint;
        /** A hash of the source and destination of the frames that this node sends. */
        final int outboundId;

        private final int inboundId;
        private final InetAddress destination;
        /** One bit for each round, the latest lowest. */
        private long misses;
        /** One bit for each challenge of the train, so that a copy of an answer does not count. */
        private long trainAnswers;

        private boolean hasAnswered;
        private int silentRounds;

        private Path(final LinkSocket socket, final InetAddress destination, final UdpEndpoint endpoint) {
            this.socket = socket;
            this.destination = destination;
            this.endpoint = endpoint;
            outboundId = name(socket.address(), destination).hashCode();
            inboundId = name(destination, socket.address()).hashCode();
        }

        private int missed(final int latestRounds) {
            return Long.bitCount(misses << (WINDOW - latestRounds));
        }

        @Override
        public String toString() {
            return name(socket.address(), destination);
        }
    }

    /** Starts in STABLE, with the link's current path. */
    PathMigration(final PeerLink link) {
        this.link = link;
        timer = new RetransmitTimer(link);
        current = new Path(link.socket, link.destination, link.endpoint);
        configured = current;
        paths.add(current);
    }

    private static String name(final InetAddress from, final InetAddress to) {
        return IpAddressFormatter.of(from) + " -> " + IpAddressFormatter.of(to);
    }

    /** Sets the configured path, from the socket of the local node to the address of the peer. */
    void configure(final LinkSocket socket, final NodeEntry local, final NodeEntry peer, final long nowNs) {
        localKey = local.addressKey(link.number());
        peerKey = peer.addressKey(link.number());
        final InetAddress destination = peer.addresses().get(link.number());
        final Path path = paths.stream()
                .filter(held -> held.socket == socket && held.destination.equals(destination))
                .findFirst()
                .orElseGet(() -> new Path(socket, destination, socket.port.endpoint(destination)));
        holdDownIntervals = HOLD_DOWN_MIN;
        holdDownEndNs = nowNs;
        if (path != configured) {
            if (!isShared) {
                paths.remove(configured);
            }
            isShared = paths.remove(path);
            paths.addFirst(path);
            configured = path;
            hasPeerMoved = false;
            isCompletionLogged = false;
            warningNs = nowNs + WARNING_NS;
            forgetRounds();
            startRound(nowNs);
        }
    }

    /** Returns false in STABLE. */
    boolean isActive() {
        return paths.size() > 1;
    }

    /** Returns whether either end may still need other addresses than the configured ones. */
    public boolean isPending() {
        return isActive() && !(current == configured && hasPeerMoved);
    }

    /** Names the link, its peer and the configured addresses of both ends. */
    public String describe() {
        return "link " + link.number() + " to node " + link.peer.nodeId + " (" + configured + ')';
    }

    /** Returns the keys of the addresses that are being changed. The link must not be in STABLE. */
    private String pendingKeys() {
        final boolean isLocal = paths.stream().anyMatch(path -> path.socket != configured.socket);
        final boolean isRemote = paths.stream().anyMatch(path -> !path.destination.equals(configured.destination));
        return isLocal && isRemote ? localKey + " and " + peerKey : isLocal ? localKey : peerKey;
    }

    boolean hasMovedTo(final Path path) {
        return path == configured && path == current;
    }

    boolean holds(final LinkSocket socket) {
        return paths.stream().anyMatch(path -> path.socket == socket);
    }

    /** Returns whether the source is the remote address of a held path. Allocation-free. */
    public boolean accepts(final UdpEndpoint source) {
        for (int i = 0; i < paths.size(); i++) {
            if (paths.get(i).endpoint.hasSameIp(source)) {
                return true;
            }
        }
        return false;
    }

    /** Runs the timers, and returns when they are due next. The link must not be in STABLE. */
    long doWork(final ControlFrameSender control, final LinkTable table, final long nowNs) {
        if (answerNs != NEVER) {
            if (nowNs < roundEndNs()) {
                return roundEndNs();
            }
            endRound(control, table, nowNs);
        }
        if (warningNs <= nowNs && current != configured && (rounds == 0 || configured.missed(1) > 0)) {
            warnOnce();
        }
        if (nowNs < roundNs) {
            return roundNs;
        }
        if (timer.poll(nowNs)) {
            for (int i = 0; i < paths.size(); i++) {
                final Path path = paths.get(i);
                if (control.sendOnPath(link, path, KnetFrame.PATH_CHALLENGE, nonce(control)) == SendResult.FAILED) {
                    path.silentRounds = SILENT_ROUNDS;
                }
            }
        }
        return timer.deadlineNs();
    }

    private void warnOnce() {
        if (warningNs != NEVER) {
            warningNs = NEVER;
            LOG.warn(
                    "Keeping the old addresses: the change of {} is incomplete, because node {} does not answer reliably on {}",
                    pendingKeys(),
                    link.peer.nodeId,
                    configured.toString());
        }
    }

    /** The instance id makes the nonce unpredictable, and ties it to this process. */
    private long nonce(final ControlFrameSender control) {
        return control.instance() + roundNs;
    }

    private void startRound(final long atNs) {
        roundNs = atNs == roundNs ? atNs + 1 : atNs;
        answerNs = NEVER;
        paths.forEach(path -> path.hasAnswered = false);
        timer.reset();
    }

    private void forgetRounds() {
        rounds = 0;
        trainRounds = 0;
        isTrainShort = false;
        paths.forEach(path -> path.misses = 0);
    }

    /** Returns when a round that has an answer ends. */
    private long roundEndNs() {
        if (current != configured && !current.hasAnswered) {
            // The queue behind its own traffic is no reason to leave the old path for an idle one.
            return answerNs + link.retransmitTimeoutNs();
        }
        for (int i = 0; i < paths.size(); i++) {
            if (!paths.get(i).hasAnswered) {
                return answerNs + RttEstimator.MIN_MARGIN_NS;
            }
        }
        return answerNs;
    }

    private void endRound(final ControlFrameSender control, final LinkTable table, final long nowNs) {
        rounds = Math.min(rounds + 1, WINDOW);
        paths.forEach(path -> path.misses = path.misses << 1 | (path.hasAnswered ? 0 : 1));
        final boolean isCandidate = current != configured && configured.hasAnswered && holdDownEndNs <= nowNs;
        final boolean isAsGood = rounds == WINDOW && configured.missed(WINDOW) <= current.missed(WINDOW);
        final Path next = runTrain(control, isCandidate && isAsGood, nowNs) ? configured : betterPath(THRESHOLD);
        if (next != null) {
            use(next, nowNs);
            table.selectLinks();
            // The last heartbeat may have been lost, and the next could be too late to keep the link up.
            control.ping(link, nowNs);
        }
        final boolean isUrgent = isCandidate || betterPath(1) != null;
        final boolean isComplete = !isPending() && configured.hasAnswered;
        if (isComplete && !isCompletionLogged) {
            isCompletionLogged = true;
            LOG.info("Address change of link {} to node {} is complete", link.number(), link.peer.nodeId);
        }
        for (int i = paths.size() - 1; i > 0; i--) {
            final Path path = paths.get(i);
            path.silentRounds = isComplete && !isUrgent ? path.silentRounds + 1 : 0;
            if (path.silentRounds > SILENT_ROUNDS) {
                paths.remove(i);
                table.closeUnusedSockets();
            }
        }
        startRound(isUrgent ? nowNs : nowNs + link.health.intervalNs() / 2);
    }

    /** Starts, continues or ends TRAIN after a round, and returns true if the configured path has passed. */
    private boolean runTrain(final ControlFrameSender control, final boolean isAsGood, final long nowNs) {
        if (trainRounds == 0) {
            if (isAsGood && configured.socket.budget.tryTrain(nowNs)) {
                trainRounds = THRESHOLD;
                // The complement keeps these nonces apart from those of the rounds.
                trainNonce = ~nonce(control);
                sendTrain(control, configured);
                sendTrain(control, current);
            }
            return false;
        }
        if (--trainRounds > 0) {
            return false;
        }
        final int answers = Long.bitCount(configured.trainAnswers);
        if (isAsGood && answers + THRESHOLD > Long.bitCount(current.trainAnswers)) {
            return true;
        }
        isTrainShort = answers == 0 && !isTrainShort;
        if (!isTrainShort) {
            holdDown(nowNs);
            warnOnce();
        }
        return false;
    }

    private void sendTrain(final ControlFrameSender control, final Path path) {
        final int bytes = isTrainShort
                ? PathMtuDiscovery.DATAGRAM_MIN
                : Math.min(link.mtu.length(), PeerLink.ETHERNET_MTU - link.headerBytes());
        path.trainAnswers = 0;
        for (int i = 0; i < ControlBudget.BURST; i++) {
            control.sendOnPath(link, path, KnetFrame.PATH_CHALLENGE, trainNonce + i, bytes);
        }
    }

    private void holdDown(final long nowNs) {
        holdDownEndNs = nowNs + holdDownIntervals * link.health.intervalNs();
        holdDownIntervals = Math.min(2 * holdDownIntervals, HOLD_DOWN_MAX);
    }

    /** Returns the newest path that is better than the current one by the given number of rounds, or {@code null}. */
    private Path betterPath(final int margin) {
        for (int i = 0; i < paths.size(); i++) {
            final Path path = paths.get(i);
            final boolean hasFailed = current.missed(margin) == margin && path.missed(margin) == 0;
            final boolean isLossy = current == configured && current.missed(WINDOW) >= 2 * path.missed(WINDOW) + margin;
            if (path.hasAnswered && (hasFailed || isLossy)) {
                return path;
            }
        }
        return null;
    }

    private void use(final Path path, final long nowNs) {
        if (current == configured && holdDownEndNs <= nowNs) {
            holdDown(nowNs);
            isCompletionLogged = false;
            warningNs = NEVER;
            LOG.warn(
                    "Link {} to node {} falls back to its old addresses, because packets are lost or delayed on {}",
                    link.number(),
                    link.peer.nodeId,
                    configured.toString());
        }
        isShared |= path == configured;
        current = path;
        link.socket = path.socket;
        link.destination = path.destination;
        link.endpoint = path.endpoint;
        // The path may have a smaller MTU.
        link.mtu.onLinkDown(nowNs);
        link.blackHole.cancel();
        forgetRounds();
    }

    /** Handles a challenge or an answer, which may be a replay. {@link #doWork} is due afterwards. */
    void onFrame(final ControlFrameSender control, final byte[] frame, final UdpEndpoint source, final long nowNs) {
        final boolean isPing = KnetFrame.type(frame) == KnetFrame.PING;
        final boolean isEcho = !isPing && frame[KnetFrame.TIMED] == KnetFrame.PATH_CHALLENGE;
        final Path path = find(KnetFrame.getLong(frame, KnetFrame.PATH), isEcho, source);
        // libknet has one path, and echoes a challenge without checking it. That suffices to move a link that is down.
        if (path == null || (isEcho && (path != configured || (path != current && link.health.isUp())))) {
            return;
        }
        path.silentRounds = 0;
        final long nonce = KnetFrame.getLong(frame, KnetFrame.NONCE);
        if (isPing) {
            isShared |= path == configured;
            control.sendOnPath(link, path, hasMovedTo(path) ? KnetFrame.PATH_IN_USE : KnetFrame.PATH_OPEN, nonce);
        } else if (nonce == nonce(control)) {
            path.hasAnswered = true;
            answerNs = Math.min(answerNs, nowNs);
            if (path == configured) {
                hasPeerMoved = frame[KnetFrame.TIMED] != KnetFrame.PATH_OPEN;
            }
        } else if (Long.compareUnsigned(nonce - trainNonce, ControlBudget.BURST) < 0) {
            path.trainAnswers |= 1L << (nonce - trainNonce);
        }
    }

    private Path find(final long id, final boolean isOutbound, final UdpEndpoint source) {
        for (int i = 0; i < paths.size(); i++) {
            final Path path = paths.get(i);
            if (id == (isOutbound ? path.outboundId : path.inboundId) && path.endpoint.hasSameIp(source)) {
                return path;
            }
        }
        return null;
    }
}
