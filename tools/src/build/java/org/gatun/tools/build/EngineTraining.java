package org.gatun.tools.build;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.util.List;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.model.LinkSettings;
import org.gatun.engine.config.model.NodeEntry;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.config.model.TotemTunables;
import org.gatun.engine.config.model.TransportKind;
import org.gatun.engine.runtime.daemon.Gatund;
import org.gatun.engine.totem.TransportListener;
import org.gatun.engine.transport.LocalInterface;
import org.gatun.engine.transport.udp.SocketTransport;
import org.gatun.natives.jit.Precompiled;

/**
 * The engine's training run for the ahead-of-time cache, started by the build. The training ring uses knet, so this
 * class first exercises {@code udpu} with two transports that exchange frames. Arguments: the port for these
 * transports, then the engine's arguments.
 */
public final class EngineTraining {
    private static final int FRAMES = 3000;
    private static final int FRAME_BYTES = 100;
    private static final int OPEN_MS = 1000;

    private EngineTraining() {}

    public static void main(final String[] args) throws ClassNotFoundException {
        // A compilation depends only on the classes that are initialized before it.
        Class.forName(Precompiled.class.getName());
        final int port = Integer.parseInt(args[0]);
        final List<NodeEntry> members = List.of(node(1), node(2));
        final SocketTransport[] transports = new SocketTransport[members.size()];
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment frame = arena.allocate(FRAME_BYTES, Long.BYTES);
            final int[] received = new int[1];
            final TransportListener ring = new TransportListener() {
                @Override
                public void onFrame(
                        final MemorySegment segment, final long offset, final int length, final long nowNs) {
                    received[0]++;
                }

                @Override
                public void onInterfaceChange(final boolean up, final long nowNs) {
                    // Not needed for training.
                }
            };
            for (final NodeEntry member : members) {
                final SocketTransport transport = SocketTransport.create(settings(member, members, port));
                final long nowNs = System.nanoTime();
                transport.setInterface(
                        0,
                        new LocalInterface(member.addresses().getFirst(), 1, /* up= */ true, /* needsJoin= */ false));
                transport.start(ring, nowNs);
                // Advances to the time at which the socket is opened.
                transport.doWork(nowNs + OPEN_MS * 1_000_000L);
                transports[member.nodeId() - 1] = transport;
            }
            for (int i = 0; i < FRAMES; i++) {
                final SocketTransport from = transports[i % 2];
                from.multicast(frame, 0, FRAME_BYTES);
                from.sendToken(2 - i % 2, frame, 0, FRAME_BYTES);
                from.flush();
                for (final SocketTransport transport : transports) {
                    final long nowNs = System.nanoTime();
                    transport.doWork(nowNs);
                    transport.receive(0, nowNs);
                }
            }
            for (final SocketTransport transport : transports) {
                transport.close();
            }
            if (received[0] < FRAMES) {
                throw new IllegalStateException("expected " + 2 * FRAMES + " frames, received " + received[0]);
            }
        }
        Gatund.main(List.of(args).subList(1, args.length).toArray(new String[0]));
    }

    private static NodeEntry node(final int nodeId) {
        final String address = "127.0.0." + nodeId;
        return new NodeEntry(nodeId - 1, nodeId, null, List.of(address), List.of(InetAddress.ofLiteral(address)), 1);
    }

    /** Returns only those settings that the transport reads. */
    private static TotemSettings settings(final NodeEntry local, final List<NodeEntry> nodes, final int port) {
        final LinkSettings link = new LinkSettings(
                0,
                local.addresses().getFirst(),
                null,
                /* broadcast= */ false,
                port,
                1,
                0,
                /* knetSctp= */ false,
                0,
                0,
                0,
                0,
                0);
        final TotemTunables defaults = TotemTunables.of(new ConfigMap(), nodes.size());
        return new TotemSettings(TransportKind.UDPU, null, 0, defaults, null, nodes, local, List.of(link), null);
    }
}
