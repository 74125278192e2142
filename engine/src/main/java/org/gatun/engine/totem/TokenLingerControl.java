package org.gatun.engine.totem;

/**
 * A ring on which the token can linger briefly at this node, so that a client's next message is sent immediately
 * instead of a rotation later. Confined to the ring thread.
 */
public interface TokenLingerControl extends TransportListener {
    /**
     * Sets whether the next token may linger here. It does so only if this node sends during that visit, no other node
     * has sent since its previous send, and no node has a backlog. A caller that allows this must call
     * {@link #passToken} soon after each token.
     */
    void allowLinger(boolean allowed);

    /** Returns whether the token is lingering at this node. */
    boolean hasToken();

    /** Returns whether this node holds the idle token and has something to send. */
    boolean isResuming();

    /** Sends the messages queued while the token lingered or was held, then forwards the token unless it lingers. */
    void passToken(boolean lingerAgain, long nowNs);

    /** Returns the time at which the last token was accepted. Duplicate tokens do not count. */
    long lastTokenNs();
}
