package org.gatun.engine.transport.knet.link;

import java.net.InetAddress;
import java.util.function.Consumer;
import org.gatun.engine.config.model.LinkSettings;
import org.gatun.engine.transport.DatagramBatch;
import org.gatun.engine.transport.UdpEndpoint;
import org.gatun.engine.transport.knet.port.DatagramPort;

/** One local address of one link, shared by all peers: its port and the batch being sent. Confined to the ring thread. */
public final class LinkSocket {
    public final DatagramPort port;
    final ControlBudget budget = new ControlBudget();
    public final DatagramBatch batch;
    /**
     * The broadcasts in knet's format, while {@link #batch} has those under the session key. They are sent first, so
     * that the token follows all of them.
     */
    public final DatagramBatch legacyBatch;

    private final LinkSettings settings;
    private boolean backPressured;

    LinkSocket(final LinkSettings settings, final DatagramPort port, final Consumer<UdpEndpoint> failureListener) {
        this.settings = settings;
        this.port = port;
        this.batch = new DatagramBatch(failureListener);
        this.legacyBatch = new DatagramBatch(failureListener);
    }

    /**
     * Sends the batch, or its unsent part. Back-pressured datagrams are kept, because a dropped token is slow to
     * detect.
     */
    public void sendBatch() {
        backPressured = !send(legacyBatch) || !send(batch);
    }

    private boolean send(final DatagramBatch datagrams) {
        final boolean sent = datagrams.size() == 0 || port.send(datagrams);
        if (sent) {
            datagrams.clear();
        }
        return sent;
    }

    /** Returns whether a datagram has been refused as too long since the last call. */
    public boolean takeTooLong() {
        final boolean legacy = legacyBatch.takeTooLong();
        return batch.takeTooLong() || legacy;
    }

    public boolean isBackPressured() {
        return backPressured;
    }

    public void discardPendingSends() {
        if (backPressured) {
            port.discardBatch();
            legacyBatch.clear();
            batch.clear();
            backPressured = false;
        }
    }

    public InetAddress address() {
        return settings.bindAddress();
    }

    /** Returns whether the socket belongs to the link, at its configured address or at a previous one. */
    boolean belongsTo(final LinkSettings link) {
        return link.link() == settings.link() && link.port() == settings.port() && link.bindAddress() != null;
    }

    boolean matches(final LinkSettings link) {
        return belongsTo(link) && address().equals(link.bindAddress());
    }
}
