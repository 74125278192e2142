package org.gatun.test.tools;

import java.io.IOException;
import java.math.BigInteger;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.gatun.test.hosts.Host;
import org.gatun.test.hosts.HostThread;

/** Receives SNMP traps on a loopback port of a test host, on a background thread. */
final class TrapReceiver implements AutoCloseable {
    private static final int DATAGRAM_MAX = 65_536;
    private static final int CONSTRUCTED = 0x20;
    private static final int LONG_FORM = 0x80;
    private static final int OCTETS = 0x04;
    private static final int OBJECT_ID = 0x06;
    private static final int TIME_TICKS = 0x43;
    private static final int TRAP = 0xa7;

    private final DatagramSocket socket;
    private final List<String> traps = new ArrayList<>();

    TrapReceiver(final Host host) {
        try (HostThread thread = new HostThread(host)) {
            socket = thread.call(() -> new DatagramSocket(0, InetAddress.getByName("127.0.0.1")));
        }
        Thread.ofPlatform().daemon().start(this::receive);
    }

    /** Returns the manager address to pass to {@code corosync-notifyd -m}. */
    String manager() {
        return "127.0.0.1:" + socket.getLocalPort();
    }

    private void receive() {
        final DatagramPacket packet = new DatagramPacket(new byte[DATAGRAM_MAX], DATAGRAM_MAX);
        try {
            while (true) {
                packet.setLength(DATAGRAM_MAX);
                socket.receive(packet);
                final StringBuilder text = new StringBuilder();
                append(
                        text,
                        ByteBuffer.wrap(packet.getData(), 0, packet.getLength()).slice());
                synchronized (traps) {
                    traps.add(text.toString().strip());
                }
            }
        } catch (final IOException e) {
            // Closed.
        }
    }

    /** Appends BER-encoded elements as text, omitting the trap's request id and timestamp. */
    private static void append(final StringBuilder text, final ByteBuffer elements) {
        while (elements.hasRemaining()) {
            final int tag = elements.get() & 0xff;
            final byte[] value = new byte[length(elements)];
            elements.get(value);
            if ((tag & CONSTRUCTED) != 0) {
                if (tag == TRAP) {
                    final ByteBuffer body = ByteBuffer.wrap(value);
                    body.get();
                    body.get(new byte[length(body)]);
                    append(text, body.slice());
                } else {
                    append(text, ByteBuffer.wrap(value));
                }
            } else if (tag != TIME_TICKS) {
                text.append(' ')
                        .append(HexFormat.of().toHexDigits((byte) tag))
                        .append('=')
                        .append(
                                switch (tag) {
                                    case OCTETS -> new String(value, StandardCharsets.UTF_8);
                                    case OBJECT_ID -> HexFormat.of().formatHex(value);
                                    default -> new BigInteger(value).toString();
                                });
            }
        }
    }

    private static int length(final ByteBuffer elements) {
        final int first = elements.get() & 0xff;
        if (first < LONG_FORM) {
            return first;
        }
        int length = 0;
        for (int i = 0; i < first - LONG_FORM; i++) {
            length = length << 8 | elements.get() & 0xff;
        }
        return length;
    }

    /** Returns the traps received so far, one line each with the community and the object ids and values. */
    List<String> traps() {
        synchronized (traps) {
            return List.copyOf(traps);
        }
    }

    @Override
    public void close() {
        socket.close();
    }
}
