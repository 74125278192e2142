package org.gatun.engine.transport.knet;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import org.gatun.engine.config.LinkSettings;
import org.gatun.engine.transport.datagram.UdpSockets;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.SocketAddresses;
import org.gatun.natives.linux.Sockets;

/** One link to one node. One thread, but for the counters, which any may read. */
final class PeerLink {
    final KnetPeer peer;
    final LinkHealth health;
    final MtuSearch mtu;
    final LinkCounters counters = new LinkCounters();
    /** By which it sends. */
    final LinkSocket socket;
    final InetAddress destination;
    /** Bytes of a message in one datagram, as the log was last told. */
    int toldMtu;
    /** Of pings, and of answers to them. */
    final RoomPause pause = new RoomPause();
    /** A ping that the host had no room to answer yet, or null. */
    byte[] owed;
    private final MemorySegment address = Arena.ofAuto().allocate(SocketAddresses.SOCKADDR_MAX, Long.BYTES);
    private LinkSettings settings;

    PeerLink(final KnetPeer peer, final LinkSettings settings, final LinkSocket socket, final InetAddress destination,
        final long nowNs) {
        this.peer = peer;
        this.settings = settings;
        this.socket = socket;
        this.destination = destination;
        this.health = new LinkHealth(settings, nowNs);
        this.mtu = new MtuSearch(nowNs);
        SocketAddresses.setInet(address, 0, destination, settings.port(), socket.scopeId());
    }

    void tune(final LinkSettings newSettings) {
        settings = newSettings;
        health.tune(newSettings);
    }

    int number() {
        return settings.link();
    }

    /** Higher is preferred. */
    int priority() {
        return settings.knetPriority();
    }

    /** Where the socket address of the other end lies, as long as this object is in use. */
    long address() {
        return address.address();
    }

    /** Sends one datagram now; its length or -errno. Nothing leaves while the link's socket cannot be opened. */
    long send(final MemorySegment bytes, final int length) {
        if (!socket.isOpen()) {
            return -Errno.EBADF;
        }
        final long sent = trySend(bytes, length);
        if (sent >= 0 || UdpSockets.isNoRoom(sent)) {
            return sent;
        }
        // It may be the error of a packet that left before.
        socket.readErrors();
        return trySend(bytes, length);
    }

    private long trySend(final MemorySegment bytes, final int length) {
        return Sockets.sendto(socket.descriptor(), bytes, 0, length, Sockets.MSG_DONTWAIT | Sockets.MSG_NOSIGNAL,
            address, socket.addressLength());
    }

    /** Whether the socket address has the IP of the other end; the port is not looked at, as with libknet. */
    boolean isFrom(final MemorySegment segment, final long offset) {
        return SocketAddresses.haveSameIp(address, 0, segment, offset);
    }
}
