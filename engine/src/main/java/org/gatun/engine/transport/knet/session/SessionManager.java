package org.gatun.engine.transport.knet.session;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.gatun.engine.config.model.SessionSettings;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.log.LogMarkers;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.log.RateLimiter;
import org.gatun.engine.transport.knet.crypto.FrameSealer;
import org.gatun.engine.transport.knet.crypto.HandshakeExecutor;
import org.gatun.engine.transport.knet.crypto.KeyRing;
import org.gatun.engine.transport.knet.crypto.SenderKeys;
import org.gatun.engine.transport.knet.crypto.SessionKey;
import org.gatun.engine.transport.knet.frame.KeyExchangeFrame;
import org.gatun.engine.transport.knet.frame.KnetCounters;
import org.gatun.engine.transport.knet.frame.KnetCounters.Counter;
import org.gatun.engine.transport.knet.frame.KnetFrame;
import org.gatun.engine.transport.knet.frame.SessionDatagram;
import org.gatun.engine.transport.knet.link.ControlFrameSender;
import org.gatun.engine.transport.knet.link.Jitter;
import org.gatun.engine.transport.knet.link.KnetPeer;
import org.gatun.engine.transport.knet.link.KnetPeer.SessionState;
import org.gatun.engine.transport.knet.link.LinkMonitor;
import org.gatun.engine.transport.knet.link.LinkTable;
import org.gatun.engine.transport.knet.link.PeerLink;
import org.slf4j.Logger;

/**
 * Establishes and ends the sessions, decides which frames of a peer are admitted, and replaces this node's key. {@code
 * docs/PROTOCOL.md}, "Session keys", has the invariants and the state table. Confined to the ring thread. Allocates
 * only during a handshake.
 */
public final class SessionManager {
    private static final Logger LOG = Loggers.get("KNET");
    private static final long NANOS_PER_MS = 1_000_000L;
    private static final long NANOS_PER_S = 1_000_000_000L;
    /** Timeouts are counted in ticks, so that a pause of this process does not make them expire. */
    private static final int TICKS_PER_TOKEN_TIMEOUT = 2;

    private static final int EXPIRY_TICKS = SessionClock.EXPIRY_TIMEOUTS * TICKS_PER_TOKEN_TIMEOUT;

    private final SessionSettings settings;
    private final LinkTable table;
    private final FrameSealer sealer;
    private final KeyRing keys;
    private final SenderKeys own;
    private final ControlFrameSender control;
    private final LinkMonitor monitor;
    private final KnetCounters counters;
    private final SessionClock clock = new SessionClock();
    private final Runnable announceNextKey = this::announceNextKey;
    private final Handshaker handshaker;
    private final byte[] status = new byte[KeyExchangeFrame.KEY_STATUS_LENGTH];
    private final RateLimiter refusalLogLimit = new RateLimiter(60 * NANOS_PER_S);
    private final RateLimiter rekeyLogLimit = new RateLimiter(60 * NANOS_PER_S);
    /** The session with each peer of the {@link LinkTable}, in the same order. */
    private final List<PeerSession> sessions = new ArrayList<>();

    private long nextTickNs = Long.MIN_VALUE;
    private long nextRekeyNs;
    /** The number of ticks for which the next key has been waiting for acknowledgements. */
    private int rekeyTicks;

    public SessionManager(
            final TotemSettings totem,
            final SessionSettings settings,
            final Consumer<byte[]> random,
            final HandshakeExecutor executor,
            final LinkTable table,
            final FrameSealer sealer,
            final ControlFrameSender control,
            final LinkMonitor monitor,
            final KnetCounters counters) {
        this.settings = settings;
        this.table = table;
        this.sealer = sealer;
        this.keys = sealer.keys();
        this.own = sealer.senderKeys();
        this.control = control;
        this.monitor = monitor;
        this.counters = counters;
        this.handshaker =
                new Handshaker(totem, random, executor, table, sealer, control, clock, counters, this::onKeysInstalled);
    }

    public void start(final long nowNs) {
        scheduleRekey(nowNs);
    }

    /** The jitter keeps nodes that started together from rekeying together. */
    private void scheduleRekey(final long nowNs) {
        final long intervalNs = settings.rekeyIntervalS() * NANOS_PER_S;
        nextRekeyNs = nowNs + intervalNs - Jitter.of(intervalNs, control.instance() + nowNs);
    }

    /** Applies the timeouts, and erases the keys of removed peers. Must be called after the peers have changed. */
    public void configure(final TotemSettings totem, final long nowNs) {
        for (final PeerSession session : List.copyOf(sessions)) {
            if (table.peer(session.peer.nodeId) != session.peer) {
                session.reset();
                sessions.remove(session);
            }
        }
        for (final KnetPeer peer : table.peers()) {
            if (session(peer) == null) {
                sessions.add(new PeerSession(peer));
            }
        }
        clock.advanceTo(nowNs);
        clock.setTimeoutNs(totem.parameters().token() * NANOS_PER_MS);
        clock.scheduleNow();
    }

    private PeerSession session(final KnetPeer peer) {
        for (int i = 0; i < sessions.size(); i++) {
            if (sessions.get(i).peer == peer) {
                return sessions.get(i);
            }
        }
        return null;
    }

    /** Returns a peer's key with the given id, or {@code null} if this node does not hold it. */
    public SessionKey.Inbound key(final KnetPeer peer, final int id) {
        return session(peer).key(id);
    }

    /** Handles a datagram in a peer's name under a key that this node lacks. The datagram is not authenticated. */
    public void onUnknownKey(final KnetPeer peer, final long nowNs) {
        clock.advanceTo(nowNs);
        if (keys.derivation() != null) {
            handshaker.requestKeys(session(peer));
        }
    }

    /**
     * Handles a datagram that a replay window has rejected. Once per tick, the peer gets the counts received so far,
     * from which it can detect that it was restored from a snapshot.
     */
    public void onDuplicate(final KnetPeer peer, final int stream, final long nowNs) {
        counters.add(Counter.SESSION_DUPLICATES, 1);
        final PeerSession session = session(peer);
        if (session.peer.sessionState == SessionState.ESTABLISHED
                && (session.streamsWithDuplicates & 1 << stream) == 0) {
            session.streamsWithDuplicates |= 1 << stream;
            clock.advanceTo(nowNs);
            requestStatus(session);
            if (stream == SessionDatagram.CONTROL_STREAM) {
                // The peer's key status would be rejected too, so only an offer can announce its next key.
                handshaker.requestKeys(session);
            }
        }
    }

    /**
     * Handles a frame that has passed a session key and its replay window.
     *
     * @return true if the caller must dispatch the frame
     */
    public boolean onSessionFrame(final PeerLink link, final byte[] frame, final int length, final long nowNs) {
        clock.advanceTo(nowNs);
        final PeerSession session = session(link.peer);
        final int type = KnetFrame.type(frame);
        if (type == KeyExchangeFrame.KEY_STATUS && length == KeyExchangeFrame.KEY_STATUS_LENGTH) {
            onStatus(session, link, frame);
            return false;
        }
        if (type == KeyExchangeFrame.CLOSE) {
            session.peer.sessionState = SessionState.CLOSED;
            clock.scheduleNow();
            return false;
        }
        establish(session);
        return true;
    }

    private void onStatus(final PeerSession session, final PeerLink link, final byte[] frame) {
        final int heldId = KnetFrame.getInt(frame, KeyExchangeFrame.HELD_KEY_ID);
        final boolean holdsKey = heldId == own.current().id || heldId == own.newestId();
        if (holdsKey) {
            if (session.acknowledgedKeyId == SessionDatagram.NO_KEY) {
                // The link can come up only from now on.
                session.unreachableTicks = 0;
            }
            // A key status that was overtaken must not withdraw an acknowledgement.
            session.acknowledgedKeyId = lacksKey(session) ? heldId : session.acknowledgedKeyId;
            establish(session);
            clock.scheduleNow();
        }
        if (heldId == own.current().id && own.current().isBehind(frame, KeyExchangeFrame.COUNTS)) {
            // This process has been restored from a snapshot.
            own.requestRekey();
        }
        if (session.key(KnetFrame.getInt(frame, KeyExchangeFrame.OWN_KEY_ID)) == null) {
            handshaker.requestKeys(session);
        }
        if (frame[KeyExchangeFrame.REPLY] != 0) {
            control.sendKeyExchange(
                    link, KeyExchangeFrame.KEY_STATUS, status(session, /* requestsReply= */ false), status.length);
        }
        if (holdsKey) {
            monitor.repeatDeferredPings(link.peer, clock.nowNs());
        }
    }

    private static void establish(final PeerSession session) {
        if (session.peer.sessionState == SessionState.NONE) {
            session.peer.sessionState = SessionState.ESTABLISHED;
            LOG.info("Session keys established with node {}", session.peer.nodeId);
        }
    }

    private void onKeysInstalled(final PeerSession session) {
        session.statusTimer.reset();
        requestStatus(session);
    }

    private void announceNextKey() {
        for (int i = 0; i < sessions.size(); i++) {
            sessions.get(i).statusTimer.reset();
        }
        clock.scheduleNow();
    }

    private void requestStatus(final PeerSession session) {
        session.statusRequested = true;
        clock.schedule(session.statusTimer.deadlineNs());
    }

    private byte[] status(final PeerSession session, final boolean requestsReply) {
        KnetFrame.putInt(status, KeyExchangeFrame.OWN_KEY_ID, own.newestId());
        KnetFrame.putInt(status, KeyExchangeFrame.HELD_KEY_ID, session.newestKey().id);
        session.newestKey().putCounts(status, KeyExchangeFrame.COUNTS);
        status[KeyExchangeFrame.REPLY] = (byte) (requestsReply ? 1 : 0);
        return status;
    }

    private boolean lacksKey(final PeerSession session) {
        return session.acknowledgedKeyId != own.newestId();
    }

    /**
     * Handles a frame in knet's format that the {@link FrameSealer} has just opened. It may be a replay.
     *
     * @return true if the caller must dispatch the frame
     */
    public boolean onLegacyFrame(final PeerLink link, final byte[] frame, final int length, final long nowNs) {
        final int type = KnetFrame.type(frame);
        final boolean isPing = type == KnetFrame.PING && length == KnetFrame.PING_LENGTH;
        final boolean isPong = type == KnetFrame.PONG && length == KnetFrame.PING_LENGTH;
        final boolean answersChallenge = isPong && frame[KnetFrame.TIMED] == KnetFrame.CHALLENGE;
        if (keys.derivation() == null || sealer.derivationOfLastFrame() == null) {
            // Session keys are off, or plaintext is accepted anyway.
            return !answersChallenge;
        }
        clock.advanceTo(nowNs);
        final PeerSession session = session(link.peer);
        if (onHandshakeFrame(session, link, frame, length)) {
            return false;
        }
        if (isPong && KnetFrame.instance(frame) == control.instance()) {
            if (!provesLegacyPeer(session, frame)) {
                counters.add(Counter.SESSION_LEGACY_DROPPED, 1);
                return false;
            }
            handshaker.onFreshReply(session, KnetFrame.getLong(frame, KnetFrame.TIME));
            onLegacyPeer(session);
        }
        if (settings.mode() != SessionSettings.Mode.REQUIRED) {
            if (session.peer.sessionState == SessionState.NONE) {
                return !answersChallenge;
            }
            handshaker.requestChallenge(session);
            if (isPing) {
                // If the peer now runs libknet, its link must come up here as soon as at the other nodes.
                control.legacyPong(link, frame);
            }
        }
        counters.add(Counter.SESSION_LEGACY_DROPPED, 1);
        return false;
    }

    /** Returns true if the frame is part of a handshake, and has been handled. */
    private boolean onHandshakeFrame(
            final PeerSession session, final PeerLink link, final byte[] frame, final int length) {
        final int type = KnetFrame.type(frame);
        if (type == KnetFrame.PING && length == KnetFrame.PING_LENGTH && KnetFrame.offersSessionKeys(frame)) {
            handshaker.onChallenge(session, link, frame);
            monitor.onUnverifiedPing(link, frame, clock.nowNs());
        } else if (type == KeyExchangeFrame.OFFER && length == KeyExchangeFrame.OFFER_LENGTH) {
            if (echoesRecentPing(frame)) {
                onOffer(session, link, frame);
            }
        } else if (type == KeyExchangeFrame.INITIATION && length == Handshaker.INITIATION_LENGTH) {
            handshaker.onInitiation(session, link, frame);
        } else if (type == KeyExchangeFrame.RESPONSE && Handshaker.isResponseLength(length)) {
            handshaker.onResponse(session, frame, length);
        } else {
            return false;
        }
        return true;
    }

    private void onOffer(final PeerSession session, final PeerLink link, final byte[] offer) {
        link.rtt.onEcho(KnetFrame.getLong(offer, KnetFrame.TIME), clock.nowNs());
        link.health.onAnswer(clock.nowNs());
        handshaker.onOffer(session, offer);
        if (KnetFrame.isHeartbeat(offer)) {
            link.health.onPingDeferred(KnetFrame.getLong(offer, KnetFrame.TIME));
            if (session.peer.sessionState == SessionState.ESTABLISHED && !lacksKey(session)) {
                // The handshake has already finished on a faster link.
                monitor.repeatDeferredPings(link.peer, clock.nowNs());
            }
        }
    }

    /** No other legacy pong may end a session, or keep a link up for legacy data. */
    private boolean provesLegacyPeer(final PeerSession session, final byte[] pong) {
        return (pong[KnetFrame.OFFERED] & KnetFrame.HAS_SESSIONS) == 0
                && echoesRecentPing(pong)
                && session.handshake.isAfterLastAttempt(KnetFrame.getLong(pong, KnetFrame.TIME));
    }

    private boolean echoesRecentPing(final byte[] reply) {
        return KnetFrame.instance(reply) == control.instance()
                && clock.isRecent(KnetFrame.getLong(reply, KnetFrame.TIME));
    }

    /** Handles the proof that a peer's running process does not support session keys: it would have sent an offer. */
    private void onLegacyPeer(final PeerSession session) {
        session.handshake.onInitiatorGone();
        if (settings.mode() == SessionSettings.Mode.REQUIRED) {
            if (session.peer.sessionState == SessionState.ESTABLISHED) {
                session.peer.sessionState = SessionState.CLOSED;
            }
            if (refusalLogLimit
                    .forKey(session.peer, table.peers().length, clock.nowNs())
                    .permits(clock.nowNs())) {
                LOG.error(
                        "Refusing node {}: it does not use session keys, and gatun.session_keys is required",
                        session.peer.nodeId);
            }
        } else if (session.hasKeys()) {
            LOG.info(
                    LogMarkers.NOTICE,
                    "Node {} no longer uses session keys. Its traffic has no replay protection or forward secrecy",
                    session.peer.nodeId);
            end(session);
        }
    }

    private void end(final PeerSession session) {
        session.reset();
        session.peer.window.restart();
        clock.scheduleNow();
    }

    /** Runs the tasks that are due. Returns false if the deadline has not been reached. */
    public boolean doWork(final long nowNs) {
        clock.advanceTo(nowNs);
        if (!clock.expire()) {
            return false;
        }
        if (nextTickNs <= nowNs) {
            nextTickNs = nowNs + clock.timeoutNs() / TICKS_PER_TOKEN_TIMEOUT;
            tick();
        }
        if (keys.hasDerivation()) {
            clock.schedule(nextTickNs);
        } else {
            resetAll();
        }
        if (keys.derivation() != null) {
            rekey();
            for (int i = 0; i < sessions.size(); i++) {
                doWork(sessions.get(i));
            }
        }
        return true;
    }

    private void doWork(final PeerSession session) {
        handshaker.doWork(session);
        if (session.hasKeys()
                && session.peer.sessionState != SessionState.CLOSED
                && (session.statusRequested || lacksKey(session))
                && clock.poll(session.statusTimer)) {
            session.statusRequested = false;
            control.sendKeyExchange(
                    session.peer, KeyExchangeFrame.KEY_STATUS, status(session, lacksKey(session)), status.length);
        }
    }

    private void tick() {
        rekeyTicks = own.hasNext() ? rekeyTicks + 1 : 0;
        for (int i = 0; i < sessions.size(); i++) {
            final PeerSession session = sessions.get(i);
            if (session.hasKeys()) {
                session.streamsWithDuplicates = 0;
                session.age();
                session.unreachableTicks = session.peer.isReachable() ? 0 : session.unreachableTicks + 1;
                if (session.unreachableTicks > EXPIRY_TICKS) {
                    end(session);
                }
            }
        }
    }

    /** Activates the next key once every session peer holds it, so that no datagram is lost. */
    private void rekey() {
        if (own.hasNext()) {
            final KnetPeer lagging = peerWithoutNewestKey();
            if (lagging == null) {
                own.activateNext();
                counters.add(Counter.SESSION_REKEYS, 1);
                rekeyTicks = 0;
            } else if (rekeyTicks > 2 * EXPIRY_TICKS && lagging.isReachable() && rekeyLogLimit.permits(clock.nowNs())) {
                LOG.warn("Cannot replace the session key: node {} has not acknowledged the new one", lagging.nodeId);
            }
        }
        if (nextRekeyNs <= clock.nowNs()) {
            scheduleRekey(clock.nowNs());
            own.requestRekey();
        }
        clock.schedule(nextRekeyNs);
        own.generateIfDue(announceNextKey);
    }

    /** A handshake in progress counts, or one that takes longer than the rekey interval would never yield a valid key. */
    private KnetPeer peerWithoutNewestKey() {
        for (int i = 0; i < sessions.size(); i++) {
            final PeerSession session = sessions.get(i);
            if (session.peer.sessionState == SessionState.ESTABLISHED
                    ? lacksKey(session)
                    : session.peer.sessionState == SessionState.NONE
                            && session.handshake.isFetchingOtherThan(own.newestId(), clock.nowNs())) {
                return session.peer;
            }
        }
        return null;
    }

    public long nextDeadlineNs() {
        return clock.deadlineNs();
    }

    /** Notifies the peers that this node is stopping, and erases all session keys. */
    public void close() {
        for (final PeerSession session : sessions) {
            if (session.peer.sessionState == SessionState.ESTABLISHED) {
                control.sendKeyExchange(session.peer, KeyExchangeFrame.CLOSE, status, KeyExchangeFrame.CLOSE_LENGTH);
            }
        }
        resetAll();
        own.erase();
    }

    private void resetAll() {
        for (int i = 0; i < sessions.size(); i++) {
            sessions.get(i).reset();
        }
    }
}
