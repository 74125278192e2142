package org.gatun.sim.cluster;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.totem.ExitNotice;
import org.gatun.engine.totem.TransportControl;
import org.gatun.engine.totem.TransportListener;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.sim.network.Datagram;
import org.gatun.sim.plan.FaultKind;
import org.gatun.sim.ring.RingEvent;
import org.gatun.sim.ring.TotemFrame;

/**
 * A transport like {@code udpu}: one datagram per frame and peer, sent at the next flush or with the next token. Failed
 * sends are lost. Not thread-safe.
 */
class PlainTransport extends SimTransport {
    private final List<byte[]> unflushed = new ArrayList<>();
    private byte[] lastToken = {};
    private boolean reported;

    PlainTransport(final SimHost host) {
        super(host);
    }

    @Override
    TransportControl control() {
        return this;
    }

    @Override
    public void start(final TransportListener listener, final long nowNs) {
        ring = listener;
    }

    @Override
    void onDatagram(final Datagram datagram, final MemorySegment frame, final long nowNs) {
        final int length = datagram.bytes().length;
        final RingState state = host.ring().state();
        final RingEvent event = host.cluster.hasInjected(FaultKind.CORRUPTION) || ExitNotice.matches(frame, 0, length)
                ? null
                : new TotemFrame(frame).event(host.id, host.ring().ringId(), state == RingState.GATHER);
        onFrame(frame, 0, length, nowNs);
        if (event != null) {
            host.cluster
                    .coverage()
                    .event(host.engine.recorder.acceptedToken() ? RingEvent.TOKEN_ACCEPTED : event, state);
        }
    }

    @Override
    public int doWork(final long nowNs) {
        if (reported) {
            return 0;
        }
        reported = true;
        onInterfaceChange(/* up= */ true, nowNs);
        return 1;
    }

    @Override
    public long nextDeadlineNs() {
        return Long.MAX_VALUE;
    }

    @Override
    public boolean isConfigured(final int id) {
        return id >= 1 && id <= host.cluster.plan().nodes();
    }

    @Override
    public void multicast(final MemorySegment segment, final long offset, final int length) {
        final TotemFrame frame = new TotemFrame(segment.asSlice(offset, length));
        if (frame.type() == TotemFrame.MERGE_DETECT) {
            host.cover(RingEvent.MERGE_TIMER);
        }
        host.engine.recorder.onMulticast(frame);
        unflushed.add(frame.bytes().toArray(ValueLayout.JAVA_BYTE));
    }

    @Override
    public void sendToken(final int to, final MemorySegment segment, final long offset, final int length) {
        final byte[] token = segment.asSlice(offset, length).toArray(ValueLayout.JAVA_BYTE);
        host.engine.recorder.onUnicast(new TotemFrame(segment.asSlice(offset, length)));
        if (Arrays.equals(token, lastToken)) {
            host.cover(RingEvent.TOKEN_SENT_AGAIN);
        }
        lastToken = token;
        flush();
        send(to, token);
    }

    @Override
    public void flush() {
        for (final byte[] frame : unflushed) {
            for (int to = 1; isConfigured(to); to++) {
                send(to, frame);
            }
        }
        unflushed.clear();
    }

    private void send(final int to, final byte[] frame) {
        if (to != host.id && isConfigured(to)) {
            host.send(new Datagram(0, host.id, to, frame));
        }
    }

    @Override
    public void reconfigure(final TotemSettings settings) {
        // The nodes never change.
    }

    @Override
    public void tune(final TotemSettings settings) {
        // It has no settings.
    }

    @Override
    public void close() {
        flush();
    }
}
