package org.gatun.engine.transport.knet;

import java.net.InetAddress;
import org.gatun.engine.config.model.LinkSettings;

/** The local end of one link, shared by all peers: its port and the batch being sent. Confined to the ring thread. */
final class LinkSocket {
    final DatagramPort port;
    final DatagramBatch batch;
    private final LinkSettings settings;
    private boolean backPressured;

    LinkSocket(final LinkSettings settings, final DatagramPort port, final DatagramBatch batch) {
        this.settings = settings;
        this.port = port;
        this.batch = batch;
    }

    /**
     * Sends the batch, or its unsent part. Back-pressured datagrams are kept, because a dropped token is slow to
     * detect.
     */
    void sendBatch() {
        backPressured = !port.send(batch);
        if (!backPressured) {
            batch.clear();
        }
    }

    boolean isBackPressured() {
        return backPressured;
    }

    void discardPendingSends() {
        if (backPressured) {
            port.discardBatch();
            batch.clear();
            backPressured = false;
        }
    }

    InetAddress address() {
        return settings.bindAddress();
    }

    boolean matches(final LinkSettings other) {
        return other.link() == settings.link()
                && other.port() == settings.port()
                && address().equals(other.bindAddress());
    }
}
