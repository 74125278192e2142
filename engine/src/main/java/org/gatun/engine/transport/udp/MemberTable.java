package org.gatun.engine.transport.udp;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import org.gatun.engine.transport.datagram.SocketEndpoint;

/** The configured nodes in nodelist order. Lookups do not allocate. Confined to the ring thread. */
final class MemberTable {
    record Member(int nodeId, InetAddress ip, SocketEndpoint endpoint) {}

    private final List<Member> members = new ArrayList<>();
    private int port;
    private int scopeId;

    List<Member> all() {
        return members;
    }

    /** Returns a node, or {@code null} if it is not in the table. */
    Member find(final int nodeId) {
        for (int i = 0; i < members.size(); i++) {
            if (members.get(i).nodeId == nodeId) {
                return members.get(i);
            }
        }
        return null;
    }

    /** Returns the first member with the IP address of a sender, or {@code null}. The port is ignored. */
    Member find(final SocketEndpoint source) {
        for (int i = 0; i < members.size(); i++) {
            if (members.get(i).endpoint.hasSameIp(source)) {
                return members.get(i);
            }
        }
        return null;
    }

    /** Appends a member, or updates the address of an existing one. */
    void put(final int nodeId, final InetAddress ip) {
        final int index = members.indexOf(find(nodeId));
        if (index < 0) {
            members.add(member(nodeId, ip));
        } else {
            members.set(index, member(nodeId, ip));
        }
    }

    void remove(final int nodeId) {
        members.remove(find(nodeId));
    }

    /** Sets the UDP port on which all members receive, and the interface index for link-local addresses. */
    void setPortAndScope(final int newPort, final int newScopeId) {
        port = newPort;
        scopeId = newScopeId;
        members.replaceAll(old -> member(old.nodeId, old.ip));
    }

    private Member member(final int nodeId, final InetAddress ip) {
        return new Member(nodeId, ip, SocketEndpoint.of(ip, port, ip.isLinkLocalAddress() ? scopeId : 0));
    }
}
