package org.gatun.engine.transport.knet.session;

import java.util.ArrayList;
import java.util.List;
import org.gatun.engine.transport.knet.crypto.SessionKey;
import org.gatun.engine.transport.knet.frame.KnetFrame;
import org.gatun.engine.transport.knet.frame.SessionDatagram;
import org.gatun.engine.transport.knet.link.KnetPeer;
import org.gatun.engine.transport.knet.link.KnetPeer.SessionState;
import org.gatun.engine.transport.knet.link.RetransmitTimer;

/** The session with one peer, and the peer's keys. Confined to the ring thread. */
public final class PeerSession {
    /** The next key, the current one, and two whose datagrams may still be in flight after rekeys in quick succession. */
    public static final int KEYS_MAX = 4;

    final KnetPeer peer;
    final Handshaker.Progress handshake;
    final RetransmitTimer statusTimer;
    /** The newest key of this node that the peer has reported to hold. */
    int acknowledgedKeyId = SessionDatagram.NO_KEY;
    /** Whether the peer must get a key status even if it holds this node's newest key. */
    boolean statusRequested;
    /** The number of consecutive {@link SessionManager} ticks at which the peer was unreachable and made no progress. */
    int unreachableTicks;
    /** One bit for each stream whose replay window has rejected a datagram since the last tick. */
    int streamsWithDuplicates;

    /** The peer's keys, oldest first. */
    private final List<SessionKey.Inbound> keys = new ArrayList<>();

    private long instance = KnetFrame.NO_INSTANCE;

    PeerSession(final KnetPeer peer) {
        this.peer = peer;
        handshake = new Handshaker.Progress(peer.links);
        statusTimer = new RetransmitTimer(peer.links);
    }

    /** Returns the peer's key with the given id, or {@code null} if this node does not hold it. */
    SessionKey.Inbound key(final int id) {
        for (int i = keys.size() - 1; i >= 0; i--) {
            if (keys.get(i).id == id) {
                return keys.get(i);
            }
        }
        return null;
    }

    boolean hasKeys() {
        return !keys.isEmpty();
    }

    /** Returns whether the keys are those of the process with the given instance id. */
    boolean hasKeysOf(final long peerInstance) {
        return hasKeys() && instance == peerInstance;
    }

    /** Returns the peer's newest key. There must be one. */
    SessionKey.Inbound newestKey() {
        return keys.getLast();
    }

    /** Takes ownership of the keys from a handshake. A key that is already held keeps its replay windows. */
    void install(final long peerInstance, final List<SessionKey.Inbound> received) {
        if (hasKeys() && instance != peerInstance) {
            eraseOldest(keys.size());
            acknowledgedKeyId = SessionDatagram.NO_KEY;
        }
        if (!hasKeys()) {
            unreachableTicks = 0;
            if (peer.sessionState == SessionState.CLOSED) {
                peer.sessionState = SessionState.ESTABLISHED;
            }
        }
        instance = peerInstance;
        for (final SessionKey.Inbound key : received) {
            if (key(key.id) == null) {
                keys.add(key);
            } else {
                key.erase();
            }
        }
        eraseOldest(keys.size() - KEYS_MAX);
    }

    /** Ages the replay windows and erases the keys that the peer has stopped using. */
    void age() {
        int obsolete = 0;
        for (int i = 0; i < keys.size(); i++) {
            obsolete = keys.get(i).age() ? i : obsolete;
        }
        eraseOldest(obsolete);
    }

    /** Erases the peer's keys. It also cancels the handshake, whose counters may be older than the replay windows. */
    void reset() {
        handshake.cancel();
        eraseOldest(keys.size());
        acknowledgedKeyId = SessionDatagram.NO_KEY;
        statusRequested = false;
        peer.sessionState = SessionState.NONE;
    }

    private void eraseOldest(final int count) {
        for (int i = 0; i < count; i++) {
            keys.removeFirst().erase();
        }
    }
}
