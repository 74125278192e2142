package org.gatun.engine.transport.knet.session;

import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.log.RateLimiter;
import org.gatun.engine.transport.knet.crypto.FrameSealer;
import org.gatun.engine.transport.knet.crypto.HandshakeExecutor;
import org.gatun.engine.transport.knet.crypto.KeyDerivation;
import org.gatun.engine.transport.knet.crypto.SessionKey;
import org.gatun.engine.transport.knet.frame.KeyExchangeFrame;
import org.gatun.engine.transport.knet.frame.KnetCounters;
import org.gatun.engine.transport.knet.frame.KnetCounters.Counter;
import org.gatun.engine.transport.knet.frame.KnetFrame;
import org.gatun.engine.transport.knet.link.ControlFrameSender;
import org.gatun.engine.transport.knet.link.LinkTable;
import org.gatun.engine.transport.knet.link.PeerLink;
import org.gatun.engine.transport.knet.link.RetransmitTimer;
import org.gatun.engine.transport.noise.NoiseHandshake;
import org.slf4j.Logger;

/**
 * Fetches the peers' session keys and hands out this node's. A handshake transfers the keys of one node, the responder,
 * in four {@link KeyExchangeFrame}s: challenge, offer, initiation and response. All four are authenticated by the shared
 * key, but may be late, reordered or replayed.
 *
 * <p><b>Invariants.</b>
 *
 * <ol>
 *   <li>The responder accepts the initiator's latest attempt, whatever else it has received. Each offer has a larger
 *       cookie than the last, and the responder accepts any cookie above the last one that it has accepted.
 *   <li>No frame cancels an attempt, unless it proves that another process has replaced the responder: it echoes a ping
 *       that was sent after the attempt started.
 *   <li>A replay costs no memory and no public-key operation. Those run on the {@link HandshakeExecutor}, at most one per
 *       peer and role at a time.
 *   <li>Only the initiator retransmits, and only when a {@link RetransmitTimer} permits.
 * </ol>
 *
 * <pre>
 *  initiator    event                                               next state
 *  idle         a sign that a key is missing                        challenging
 *  challenging  a fresh offer of a key that is missing              initiating
 *  challenging  any other fresh reply, or no sign for a timeout     idle
 *  initiating   the response with the attempt's cookie              idle, and the keys are installed
 *  initiating   a fresh offer from another process                  initiating, with a new attempt
 *  initiating   three token timeouts, or a new shared key           challenging
 *
 *  responder    initiation whose cookie is                          action
 *               above the last accepted one, and has been offered   compute the response, unless one is being computed
 *               the last accepted one                               send its response again
 *               any other                                           none
 * </pre>
 *
 * <p>Confined to the ring thread.
 */
final class Handshaker {
    static final int INITIATION_LENGTH =
            KeyExchangeFrame.MESSAGE + NoiseHandshake.OVERHEAD + ClusterIdentity.ENCODED_LENGTH;

    private static final Logger LOG = Loggers.get("KNET");
    /** Rejects all initiations of a peer that has had no offer. */
    private static final long NOT_OFFERED = Long.MAX_VALUE;

    private final Consumer<byte[]> random;
    private final HandshakeExecutor executor;
    private final int nodeId;
    private final String clusterName;
    private final LinkTable table;
    private final FrameSealer sealer;
    private final ControlFrameSender control;
    private final SessionClock clock;
    private final KnetCounters counters;
    /** Is notified when this node has fetched a peer's keys. */
    private final Consumer<PeerSession> onKeysInstalled;

    private long lastCookie;

    /** The progress of the handshakes with one peer, in both roles. */
    static final class Progress {
        private final Role initiator = new Role();
        private final Role responder = new Role();
        private final RateLimiter failureLogLimit = new RateLimiter();
        private boolean nameMismatchLogged;
        private final RetransmitTimer challengeTimer;
        private final RetransmitTimer initiationTimer;
        private boolean challenging;
        /** When a challenge was last requested. */
        private long requestedNs;
        /** The handshake that this node has initiated, or {@code null}. */
        private Attempt attempt;
        /** When the last attempt started. */
        private long startedNs = Long.MIN_VALUE;

        private long acceptedCookie = NOT_OFFERED;
        /** The last response, which is sent again if its initiation is, or {@code null}. */
        private byte[] response;
        /** The newest key in the last response. */
        private int respondedKeyId;
        /** When the peer will have given up on the last response. */
        private long responseExpiryNs = Long.MIN_VALUE;

        Progress(final PeerLink[] links) {
            challengeTimer = new RetransmitTimer(links);
            initiationTimer = new RetransmitTimer(links);
        }

        /** Returns whether a ping was sent after the last attempt started, so that its reply is news. */
        boolean isAfterLastAttempt(final long pingNs) {
            return pingNs > startedNs;
        }

        /** Returns whether the peer may be about to install keys that do not include the given one. */
        boolean isFetchingOtherThan(final int keyId, final long nowNs) {
            return nowNs < responseExpiryNs && respondedKeyId != keyId;
        }

        /** Records that the process that received the last response has been replaced. */
        void onInitiatorGone() {
            responseExpiryNs = Long.MIN_VALUE;
        }

        /** Abandons the handshake that this node has initiated, if any. */
        void cancel() {
            if (attempt != null && !initiator.busy) {
                attempt.erase();
            }
            attempt = null;
        }
    }

    /** The initiator's or the responder's use of the executor. */
    private static final class Role {
        /** Whether the executor has a task. The initiator's task owns its {@link Attempt} meanwhile. */
        boolean busy;
    }

    /** The initiator's side of one handshake. */
    private static final class Attempt {
        final byte[] initiation = new byte[INITIATION_LENGTH];
        final KeyDerivation derivation;
        NoiseHandshake noise;
        long expiryNs;

        Attempt(final KeyDerivation derivation) {
            this.derivation = derivation;
        }

        long responder() {
            return KnetFrame.getLong(initiation, KeyExchangeFrame.RESPONDER);
        }

        void erase() {
            if (noise != null) {
                noise.erase();
            }
        }
    }

    /** A computation for the executor, which returns the callback for the ring thread. */
    private interface Task {
        Runnable compute() throws GeneralSecurityException;
    }

    Handshaker(
            final TotemSettings settings,
            final Consumer<byte[]> random,
            final HandshakeExecutor executor,
            final LinkTable table,
            final FrameSealer sealer,
            final ControlFrameSender control,
            final SessionClock clock,
            final KnetCounters counters,
            final Consumer<PeerSession> onKeysInstalled) {
        this.random = random;
        this.executor = executor;
        this.nodeId = settings.localNode().nodeId();
        this.clusterName = Objects.requireNonNullElse(settings.clusterName(), "");
        this.table = table;
        this.sealer = sealer;
        this.control = control;
        this.clock = clock;
        this.counters = counters;
        this.onKeysInstalled = onKeysInstalled;
    }

    /**
     * Queries which process runs at the peer. Requests are merged, not dropped, so forged ones cannot displace a genuine
     * one. Neither they nor replies end the backoff: replays cause about one challenge per ping interval, and two
     * clones replace each other no faster, so that the {@code DuplicateNodeDetector} sees the pings of both.
     */
    void requestChallenge(final PeerSession session) {
        final Progress progress = session.handshake;
        progress.challenging = true;
        progress.requestedNs = clock.nowNs();
        clock.schedule(progress.challengeTimer.deadlineNs());
    }

    /** Handles a sign that one of the peer's keys is missing, unless they are already being fetched. */
    void requestKeys(final PeerSession session) {
        if (session.handshake.attempt == null) {
            requestChallenge(session);
        }
    }

    /** Handles a fresh reply to the ping with the given timestamp. It answers the requests that preceded the ping. */
    void onFreshReply(final PeerSession session, final long pingNs) {
        session.handshake.challenging &= pingNs < session.handshake.requestedNs;
    }

    /** Sends the challenges and initiations that are due for a peer. */
    void doWork(final PeerSession session) {
        final Progress progress = session.handshake;
        final Attempt attempt = progress.attempt;
        if (attempt != null && !progress.initiator.busy) {
            // The responder takes the pre-shared key from the shared key that seals the frame.
            if (attempt.derivation != sealer.keys().derivation() || attempt.expiryNs <= clock.nowNs()) {
                progress.cancel();
                requestChallenge(session);
            } else if (clock.poll(progress.initiationTimer)) {
                control.sendKeyExchange(
                        session.peer, KeyExchangeFrame.INITIATION, attempt.initiation, attempt.initiation.length);
            }
        }
        progress.challenging &= clock.isRecent(progress.requestedNs);
        if (progress.challenging && clock.poll(progress.challengeTimer)) {
            for (final PeerLink link : session.peer.links) {
                if (link != null) {
                    control.challenge(link, clock.nowNs());
                }
            }
        }
    }

    /** Replies to a ping that offers session keys. Overwrites the bytes after the ping. */
    void onChallenge(final PeerSession session, final PeerLink link, final byte[] ping) {
        final Progress progress = session.handshake;
        progress.acceptedCookie = Math.min(progress.acceptedCookie, lastCookie);
        KnetFrame.putLong(ping, KeyExchangeFrame.OFFER_INSTANCE, control.instance());
        KnetFrame.putLong(ping, KeyExchangeFrame.OFFER_COOKIE, ++lastCookie);
        KnetFrame.putInt(
                ping, KeyExchangeFrame.OFFER_KEY_ID, sealer.senderKeys().newestId());
        control.sendKeyExchange(link, KeyExchangeFrame.OFFER, ping, KeyExchangeFrame.OFFER_LENGTH);
        final long instance = KnetFrame.instance(ping);
        if (!session.hasKeysOf(instance) && !isFetching(progress, instance)) {
            requestChallenge(session);
        }
    }

    private static boolean isFetching(final Progress progress, final long instance) {
        return progress.attempt != null && progress.attempt.responder() == instance;
    }

    /** Starts a handshake if an offer, which must echo a recent ping of this process, names a key that is missing. */
    void onOffer(final PeerSession session, final byte[] offer) {
        final Progress progress = session.handshake;
        final long pingNs = KnetFrame.getLong(offer, KnetFrame.TIME);
        if (!progress.isAfterLastAttempt(pingNs)) {
            return;
        }
        final long instance = KnetFrame.getLong(offer, KeyExchangeFrame.OFFER_INSTANCE);
        final boolean hasKey = session.hasKeysOf(instance)
                && session.key(KnetFrame.getInt(offer, KeyExchangeFrame.OFFER_KEY_ID)) != null;
        if (hasKey || isFetching(progress, instance)) {
            onFreshReply(session, pingNs);
        } else if (progress.initiator.busy) {
            requestChallenge(session);
        } else {
            progress.challenging = false;
            initiate(session, instance, KnetFrame.getLong(offer, KeyExchangeFrame.OFFER_COOKIE));
        }
    }

    private void initiate(final PeerSession session, final long instance, final long cookie) {
        final Progress progress = session.handshake;
        final Attempt attempt = new Attempt(sealer.keys().derivation());
        KnetFrame.putLong(attempt.initiation, KeyExchangeFrame.COOKIE, cookie);
        KnetFrame.putLong(attempt.initiation, KeyExchangeFrame.INITIATOR, control.instance());
        KnetFrame.putLong(attempt.initiation, KeyExchangeFrame.RESPONDER, instance);
        progress.cancel();
        progress.attempt = attempt;
        progress.startedNs = clock.nowNs();
        final ClusterIdentity identity = ClusterIdentity.of(clusterName, nodeId, session.peer);
        final byte[] psk = attempt.derivation.handshakeKey();
        submit(session, progress.initiator, () -> {
            attempt.noise = newNoise(nodeId, session.peer.nodeId, attempt.initiation, psk);
            final byte[] message = attempt.noise.writeInitiation(identity.encode());
            return () -> {
                if (progress.attempt == attempt) {
                    System.arraycopy(message, 0, attempt.initiation, KeyExchangeFrame.MESSAGE, message.length);
                    // A withheld response has old counters, which would admit old datagrams.
                    attempt.expiryNs = clock.nowNs() + clock.handshakeTimeoutNs();
                    progress.initiationTimer.reset();
                } else {
                    attempt.erase();
                }
            };
        });
    }

    /** Handles the initiation that the {@link FrameSealer} has just opened. */
    void onInitiation(final PeerSession session, final PeerLink link, final byte[] frame) {
        final Progress progress = session.handshake;
        final long cookie = KnetFrame.getLong(frame, KeyExchangeFrame.COOKIE);
        if (progress.response != null && isSameHandshake(frame, progress.response)) {
            control.sendKeyExchange(link, KeyExchangeFrame.RESPONSE, progress.response, progress.response.length);
        } else if (KnetFrame.getLong(frame, KeyExchangeFrame.RESPONDER) == control.instance()
                && cookie > progress.acceptedCookie
                && cookie <= lastCookie
                && !progress.responder.busy) {
            progress.acceptedCookie = cookie;
            if (session.hasKeysOf(KnetFrame.getLong(frame, KeyExchangeFrame.INITIATOR))
                    && session.acknowledgedKeyId == sealer.senderKeys().newestId()) {
                // The peer has discarded this key. This process may have been restored from a snapshot.
                sealer.senderKeys().requestRekey();
                clock.scheduleNow();
            }
            respond(session, Arrays.copyOf(frame, INITIATION_LENGTH));
        }
    }

    private void respond(final PeerSession session, final byte[] initiation) {
        final Progress progress = session.handshake;
        final ClusterIdentity identity = ClusterIdentity.of(clusterName, nodeId, session.peer);
        final byte[] psk = sealer.derivationOfLastFrame().handshakeKey();
        final byte[] payload = sealer.senderKeys().encode();
        progress.respondedKeyId = sealer.senderKeys().newestId();
        progress.responseExpiryNs = clock.nowNs() + clock.handshakeTimeoutNs();
        submit(session, progress.responder, () -> {
            final NoiseHandshake noise = newNoise(session.peer.nodeId, nodeId, initiation, psk);
            final byte[] message;
            final boolean sameName;
            try {
                sameName = identity.verify(noise.readInitiation(
                        Arrays.copyOfRange(initiation, KeyExchangeFrame.MESSAGE, initiation.length)));
                message = noise.writeResponse(payload);
            } finally {
                noise.erase();
                Arrays.fill(payload, (byte) 0);
            }
            return () -> {
                if (!sameName && !progress.nameMismatchLogged) {
                    LOG.warn("Node {} has a totem.cluster_name other than \"{}\"", session.peer.nodeId, clusterName);
                }
                progress.nameMismatchLogged = !sameName;
                progress.response = Arrays.copyOf(initiation, KeyExchangeFrame.MESSAGE + message.length);
                System.arraycopy(message, 0, progress.response, KeyExchangeFrame.MESSAGE, message.length);
                if (table.peer(session.peer.nodeId) == session.peer) {
                    control.sendKeyExchange(
                            session.peer, KeyExchangeFrame.RESPONSE, progress.response, progress.response.length);
                }
            };
        });
    }

    /** Returns whether a response of this length has one or two keys. */
    static boolean isResponseLength(final int length) {
        final int keyBytes = length - KeyExchangeFrame.MESSAGE - NoiseHandshake.OVERHEAD;
        return keyBytes == SessionKey.ENCODED_LENGTH || keyBytes == 2 * SessionKey.ENCODED_LENGTH;
    }

    void onResponse(final PeerSession session, final byte[] frame, final int length) {
        final Progress progress = session.handshake;
        final Attempt attempt = progress.attempt;
        if (attempt == null || progress.initiator.busy || !isSameHandshake(frame, attempt.initiation)) {
            return;
        }
        final byte[] message = Arrays.copyOfRange(frame, KeyExchangeFrame.MESSAGE, length);
        submit(session, progress.initiator, () -> {
            final byte[] payload = attempt.noise.readResponse(message);
            final List<SessionKey.Inbound> received = new ArrayList<>();
            for (int offset = 0; offset < payload.length; offset += SessionKey.ENCODED_LENGTH) {
                received.add(new SessionKey.Inbound(payload, offset));
            }
            Arrays.fill(payload, (byte) 0);
            return () -> complete(session, attempt, received);
        });
    }

    private void complete(final PeerSession session, final Attempt attempt, final List<SessionKey.Inbound> received) {
        final Progress progress = session.handshake;
        if (progress.attempt != attempt) {
            received.forEach(SessionKey::erase);
            return;
        }
        progress.attempt = null;
        counters.add(Counter.SESSION_HANDSHAKES, 1);
        session.install(attempt.responder(), received);
        onKeysInstalled.accept(session);
    }

    private static boolean isSameHandshake(final byte[] frame, final byte[] other) {
        return Arrays.equals(
                frame,
                KeyExchangeFrame.COOKIE,
                KeyExchangeFrame.MESSAGE,
                other,
                KeyExchangeFrame.COOKIE,
                KeyExchangeFrame.MESSAGE);
    }

    /** Binds a handshake to both node ids, both instance ids and the cookie. Runs on the executor. */
    private NoiseHandshake newNoise(
            final int initiatorId, final int responderId, final byte[] initiation, final byte[] psk) {
        final int fields = KeyExchangeFrame.MESSAGE - KeyExchangeFrame.COOKIE;
        final byte[] prologue = new byte[2 * Short.BYTES + fields];
        KnetFrame.putShort(prologue, 0, initiatorId);
        KnetFrame.putShort(prologue, Short.BYTES, responderId);
        System.arraycopy(initiation, KeyExchangeFrame.COOKIE, prologue, 2 * Short.BYTES, fields);
        final byte[] ephemeral = new byte[NoiseHandshake.KEY_LENGTH];
        random.accept(ephemeral);
        return new NoiseHandshake(prologue, psk, ephemeral);
    }

    private void submit(final PeerSession session, final Role role, final Task task) {
        role.busy = true;
        executor.execute(() -> {
            final Runnable callback = compute(session, role, task);
            return () -> clock.defer(() -> {
                role.busy = false;
                callback.run();
            });
        });
    }

    private Runnable compute(final PeerSession session, final Role role, final Task task) {
        try {
            return task.compute();
        } catch (final GeneralSecurityException | RuntimeException | LinkageError | InternalError e) {
            return () -> onFailure(session, role, e);
        }
    }

    private void onFailure(final PeerSession session, final Role role, final Throwable cause) {
        final Progress progress = session.handshake;
        counters.add(Counter.SESSION_HANDSHAKE_FAILURES, 1);
        if (role == progress.initiator) {
            progress.cancel();
            requestChallenge(session);
        }
        if (progress.failureLogLimit.permits(clock.nowNs())) {
            LOG.error(
                    "Session handshake with node {} failed. Check that its totem.cluster_name is also \"{}\": {}",
                    session.peer.nodeId,
                    clusterName,
                    cause.toString());
        }
    }
}
