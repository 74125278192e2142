package org.gatun.engine.transport.knet;

import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.log.RateLimiter;
import org.gatun.engine.transport.noise.NoiseHandshake;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches the peers' session keys and hands out this node's. A handshake transfers the keys of one node, the responder,
 * in four {@link KeyExchangeFrame}s: challenge, offer, initiation and response.
 *
 * <p>All four are authenticated by the shared key, but may be replays. An offer must therefore echo a recent challenge,
 * and an initiation must carry the current cookie, before either costs memory or a public-key operation. Those operations
 * run on the {@link HandshakeExecutor}, at most one per peer and role at a time. Confined to the ring thread.
 */
final class Handshaker {
    /** The retransmission interval, and the minimum time between two challenges or handshakes of a peer. */
    static final long RETRY_NS = 50_000_000L;

    private static final Logger LOG = LoggerFactory.getLogger("KNET");
    /** How long a peer's initiations are ignored after an invalid one. */
    private static final long FAILURE_HOLDOFF_NS = 1_000_000_000L;

    private static final long NO_COOKIE = 0;

    private final KnetDependencies ports;
    private final int nodeId;
    private final String clusterName;
    private final LinkTable table;
    private final KeyRing keys;
    private final ControlFrameSender control;
    private final SessionClock clock;
    private final Listener listener;
    private long lastCookie = NO_COOKIE;
    private long completed;
    private long failures;

    /** Is notified when this node has fetched a peer's keys. */
    interface Listener {
        void onKeysInstalled(KnetPeer peer, boolean replacesProcess);
    }

    /** The progress of the handshakes with one peer, in both roles. */
    static final class Progress {
        private final Role initiator = new Role();
        private final Role responder = new Role();
        private final RateLimiter failureLogLimit = new RateLimiter();
        private boolean nameMismatchLogged;
        private boolean challengeRequested;
        private long nextChallengeNs = Long.MIN_VALUE;
        /** The handshake that this node has initiated, or {@code null}. */
        private Attempt attempt;
        /** When the last attempt started. Only the offer for a later challenge starts another. */
        private long startedNs = Long.MIN_VALUE;

        private long cookie = NO_COOKIE;
        /** The last response, which is sent again if its initiation is, or {@code null}. */
        private byte[] response;

        /** Abandons the handshake that this node has initiated, if any. */
        void cancel() {
            if (attempt != null && !initiator.busy) {
                attempt.erase();
            }
            attempt = null;
        }
    }

    /** The rate limit of one role. */
    private static final class Role {
        /** Whether the executor has a task. The initiator's task owns its {@link Attempt} meanwhile. */
        boolean busy;

        long nextStartNs = Long.MIN_VALUE;

        boolean tryStart(final long nowNs) {
            if (busy || nowNs < nextStartNs) {
                return false;
            }
            nextStartNs = nowNs + RETRY_NS;
            return true;
        }
    }

    /** The initiator's side of one handshake. */
    private static final class Attempt {
        final byte[] initiation = new byte[KeyExchangeFrame.INITIATION_LENGTH];
        final KeyDerivation derivation;
        NoiseHandshake noise;
        long retransmitNs;

        Attempt(final KeyDerivation derivation) {
            this.derivation = derivation;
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
            final KnetDependencies ports,
            final LinkTable table,
            final KeyRing keys,
            final ControlFrameSender control,
            final SessionClock clock,
            final Listener listener) {
        this.ports = ports;
        this.nodeId = settings.localNode().nodeId();
        this.clusterName = Objects.requireNonNullElse(settings.clusterName(), "");
        this.table = table;
        this.keys = keys;
        this.control = control;
        this.clock = clock;
        this.listener = listener;
    }

    /** Returns the number of handshakes that this node has completed as the initiator. */
    long completed() {
        return completed;
    }

    long failures() {
        return failures;
    }

    void clearStatistics() {
        completed = 0;
        failures = 0;
    }

    /** Schedules a challenge. Requests are merged, not dropped, so forged ones cannot displace a genuine one. */
    void requestChallenge(final KnetPeer peer) {
        peer.session.handshake.challengeRequested = true;
        clock.schedule(peer.session.handshake.nextChallengeNs);
    }

    /** Sends the challenges and retransmissions that are due for a peer. */
    void doWork(final KnetPeer peer) {
        final Progress progress = peer.session.handshake;
        final Attempt attempt = progress.attempt;
        if (attempt != null && !progress.initiator.busy) {
            if (attempt.retransmitNs <= clock.nowNs()) {
                sendInitiation(peer, attempt);
                // The offer shows whether the peer has restarted or spent the cookie.
                progress.challengeRequested = true;
            }
            clock.schedule(attempt.retransmitNs);
        }
        if (progress.challengeRequested && progress.nextChallengeNs <= clock.nowNs()) {
            progress.challengeRequested = false;
            progress.nextChallengeNs = clock.nowNs() + RETRY_NS;
            for (final PeerLink link : peer.links) {
                if (link != null) {
                    control.challenge(link, clock.nowNs());
                }
            }
        } else if (progress.challengeRequested) {
            clock.schedule(progress.nextChallengeNs);
        }
    }

    /** Replies to a ping that offers session keys. Overwrites the bytes after the ping. */
    void onChallenge(final PeerLink link, final byte[] ping) {
        final Progress progress = link.peer.session.handshake;
        if (progress.cookie == NO_COOKIE) {
            progress.cookie = ++lastCookie;
        }
        KnetFrame.putLong(ping, KeyExchangeFrame.OFFER_INSTANCE, control.instance());
        KnetFrame.putLong(ping, KeyExchangeFrame.OFFER_COOKIE, progress.cookie);
        KnetFrame.putInt(ping, KeyExchangeFrame.OFFER_KEY_ID, keys.senderKeys().newestId());
        control.sendKeyExchange(link, KeyExchangeFrame.OFFER, ping, KeyExchangeFrame.OFFER_LENGTH);
        if (!link.peer.session.hasKeysOf(KnetFrame.instance(ping))) {
            requestChallenge(link.peer);
        }
    }

    /** Starts a handshake if an offer, which must echo a recent ping of this process, names a key that is missing. */
    void onOffer(final KnetPeer peer, final byte[] offer) {
        final Progress progress = peer.session.handshake;
        final long instance = KnetFrame.getLong(offer, KeyExchangeFrame.OFFER_INSTANCE);
        final long cookie = KnetFrame.getLong(offer, KeyExchangeFrame.OFFER_COOKIE);
        final boolean hasKey = peer.session.hasKeysOf(instance)
                && peer.session.key(KnetFrame.getInt(offer, KeyExchangeFrame.OFFER_KEY_ID)) != null;
        final boolean isFetching = progress.attempt != null
                && KnetFrame.getLong(progress.attempt.initiation, KeyExchangeFrame.RESPONDER) == instance
                && KnetFrame.getLong(progress.attempt.initiation, KeyExchangeFrame.COOKIE) == cookie;
        if (hasKey || isFetching || KnetFrame.getLong(offer, KnetFrame.TIME) <= progress.startedNs) {
            return;
        }
        if (progress.initiator.tryStart(clock.nowNs())) {
            initiate(peer, instance, cookie);
        } else {
            requestChallenge(peer);
        }
    }

    private void initiate(final KnetPeer peer, final long instance, final long cookie) {
        final Progress progress = peer.session.handshake;
        final Attempt attempt = new Attempt(keys.derivation());
        KnetFrame.putLong(attempt.initiation, KeyExchangeFrame.COOKIE, cookie);
        KnetFrame.putLong(attempt.initiation, KeyExchangeFrame.INITIATOR, control.instance());
        KnetFrame.putLong(attempt.initiation, KeyExchangeFrame.RESPONDER, instance);
        progress.cancel();
        progress.attempt = attempt;
        progress.startedNs = clock.nowNs();
        final ClusterIdentity identity = ClusterIdentity.of(clusterName, nodeId, peer);
        final byte[] psk = attempt.derivation.handshakeKey();
        submit(peer, progress.initiator, () -> {
            attempt.noise = newNoise(nodeId, peer.nodeId, attempt.initiation, psk);
            final byte[] message = attempt.noise.writeInitiation(identity.encode());
            return () -> {
                if (progress.attempt == attempt) {
                    System.arraycopy(message, 0, attempt.initiation, KeyExchangeFrame.MESSAGE, message.length);
                    sendInitiation(peer, attempt);
                } else {
                    attempt.erase();
                }
            };
        });
    }

    private void sendInitiation(final KnetPeer peer, final Attempt attempt) {
        final Progress progress = peer.session.handshake;
        attempt.retransmitNs = clock.nowNs() + RETRY_NS;
        clock.schedule(attempt.retransmitNs);
        // The responder takes the pre-shared key from the shared key that seals the frame.
        if (attempt.derivation == keys.derivation() && clock.isRecent(progress.startedNs)) {
            control.sendKeyExchange(peer, KeyExchangeFrame.INITIATION, attempt.initiation, attempt.initiation.length);
        } else {
            progress.cancel();
            requestChallenge(peer);
        }
    }

    /** Handles the initiation that the {@link KeyRing} has just opened. */
    void onInitiation(final PeerLink link, final byte[] frame) {
        final KnetPeer peer = link.peer;
        final Progress progress = peer.session.handshake;
        if (progress.response != null && isSameHandshake(frame, progress.response)) {
            control.sendKeyExchange(link, KeyExchangeFrame.RESPONSE, progress.response, progress.response.length);
        } else if (KnetFrame.getLong(frame, KeyExchangeFrame.RESPONDER) == control.instance()
                && KnetFrame.getLong(frame, KeyExchangeFrame.COOKIE) == progress.cookie
                && progress.responder.tryStart(clock.nowNs())) {
            if (peer.session.hasKeysOf(KnetFrame.getLong(frame, KeyExchangeFrame.INITIATOR))
                    && peer.session.acknowledgedKeyId == keys.senderKeys().newestId()) {
                // The peer has discarded this key. This process may have been restored from a snapshot.
                keys.senderKeys().requestRekey();
                clock.scheduleNow();
            }
            respond(peer, Arrays.copyOf(frame, KeyExchangeFrame.INITIATION_LENGTH));
        }
    }

    private void respond(final KnetPeer peer, final byte[] initiation) {
        final Progress progress = peer.session.handshake;
        final ClusterIdentity identity = ClusterIdentity.of(clusterName, nodeId, peer);
        final byte[] psk = keys.derivationOfLastFrame().handshakeKey();
        final byte[] payload = keys.senderKeys().encode();
        submit(peer, progress.responder, () -> {
            final NoiseHandshake noise = newNoise(peer.nodeId, nodeId, initiation, psk);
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
                    LOG.warn("Node {} has a totem.cluster_name other than \"{}\"", peer.nodeId, clusterName);
                }
                progress.nameMismatchLogged = !sameName;
                progress.cookie = ++lastCookie;
                progress.response = Arrays.copyOf(initiation, KeyExchangeFrame.MESSAGE + message.length);
                System.arraycopy(message, 0, progress.response, KeyExchangeFrame.MESSAGE, message.length);
                if (table.peer(peer.nodeId) == peer) {
                    control.sendKeyExchange(
                            peer, KeyExchangeFrame.RESPONSE, progress.response, progress.response.length);
                }
            };
        });
    }

    void onResponse(final KnetPeer peer, final byte[] frame, final int length) {
        final Progress progress = peer.session.handshake;
        final Attempt attempt = progress.attempt;
        if (attempt == null || progress.initiator.busy || !isSameHandshake(frame, attempt.initiation)) {
            return;
        }
        final byte[] message = Arrays.copyOfRange(frame, KeyExchangeFrame.MESSAGE, length);
        submit(peer, progress.initiator, () -> {
            final byte[] payload;
            try {
                payload = attempt.noise.readResponse(message);
            } finally {
                attempt.erase();
            }
            final List<SessionKey.Inbound> received = new ArrayList<>();
            for (int offset = 0; offset < payload.length; offset += SessionKey.ENCODED_LENGTH) {
                received.add(new SessionKey.Inbound(payload, offset));
            }
            Arrays.fill(payload, (byte) 0);
            return () -> complete(peer, attempt, received);
        });
    }

    private void complete(final KnetPeer peer, final Attempt attempt, final List<SessionKey.Inbound> received) {
        final Progress progress = peer.session.handshake;
        if (progress.attempt != attempt) {
            received.forEach(SessionKey::erase);
            return;
        }
        progress.attempt = null;
        completed++;
        final long instance = KnetFrame.getLong(attempt.initiation, KeyExchangeFrame.RESPONDER);
        final boolean replacesProcess = peer.session.hasKeys() && !peer.session.hasKeysOf(instance);
        peer.session.install(instance, received, clock.nowNs());
        listener.onKeysInstalled(peer, replacesProcess);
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
        ports.random().accept(ephemeral);
        return new NoiseHandshake(prologue, psk, ephemeral);
    }

    private void submit(final KnetPeer peer, final Role role, final Task task) {
        role.busy = true;
        ports.handshakes().execute(() -> {
            final Runnable callback = compute(peer, role, task);
            return () -> clock.defer(() -> {
                role.busy = false;
                callback.run();
            });
        });
    }

    private Runnable compute(final KnetPeer peer, final Role role, final Task task) {
        try {
            return task.compute();
        } catch (final GeneralSecurityException | RuntimeException | LinkageError | InternalError e) {
            return () -> onFailure(peer, role, e);
        }
    }

    private void onFailure(final KnetPeer peer, final Role role, final Throwable cause) {
        final Progress progress = peer.session.handshake;
        failures++;
        if (role == progress.initiator) {
            progress.cancel();
            requestChallenge(peer);
        } else {
            progress.cookie = ++lastCookie;
            role.nextStartNs = clock.nowNs() + FAILURE_HOLDOFF_NS;
        }
        // An initiator may get the response to an attempt that it has replaced, which does not authenticate.
        final boolean isExpected = role == progress.initiator && cause instanceof GeneralSecurityException;
        if (!isExpected && progress.failureLogLimit.permits(clock.nowNs())) {
            LOG.error(
                    "Session handshake with node {} failed. Check that its totem.cluster_name is also \"{}\": {}",
                    peer.nodeId,
                    clusterName,
                    cause.toString());
        }
    }
}
