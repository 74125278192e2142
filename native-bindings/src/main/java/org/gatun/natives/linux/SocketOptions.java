package org.gatun.natives.linux;

/** Levels and names for {@link Sockets#setsockopt(int, int, int, int)}, generic architecture table of Linux. */
public final class SocketOptions {
    public static final int SOL_SOCKET = 1;
    public static final int SO_REUSEADDR = 2;
    public static final int SO_TYPE = 3;
    public static final int SO_BROADCAST = 6;
    public static final int SO_SNDBUF = 7;
    public static final int SO_RCVBUF = 8;

    public static final int SO_PRIORITY = 12;

    public static final int SO_PASSCRED = 16;
    /** The socket option that returns the peer's credentials as a {@code struct ucred}. */
    public static final int SO_PEERCRED = 17;

    /**
     * The socket option that attaches a BPF program, given as a {@code struct sock_fprog}; see {@link SocketFilter}.
     */
    public static final int SO_ATTACH_FILTER = 26;
    /** The socket option that removes the BPF program. Its {@code int} value is ignored. */
    public static final int SO_DETACH_FILTER = 27;
    /** Like SO_SNDBUF, but may exceed the system limit. Needs CAP_NET_ADMIN. */
    public static final int SO_SNDBUFFORCE = 32;
    /** Like SO_RCVBUF, but may exceed the system limit. Needs CAP_NET_ADMIN. */
    public static final int SO_RCVBUFFORCE = 33;
    /** Controls whether a Unix socket accepts SCM_RIGHTS messages. Since Linux 6.16. */
    public static final int SO_PASSRIGHTS = 83;

    public static final int IPPROTO_IP = 0;

    public static final int IPPROTO_UDP = 17;
    public static final int IPPROTO_IPV6 = 41;
    /** The socket option for the type-of-service byte of outgoing IPv4 packets, such as {@link #IPTOS_LOWDELAY}. */
    public static final int IP_TOS = 1;
    /** The type of service "minimize delay" of RFC 1349, which switches read as DSCP 4. */
    public static final int IPTOS_LOWDELAY = 0x10;

    /** The socket option for the traffic class of outgoing IPv6 packets, which corresponds to {@link #IP_TOS}. */
    public static final int IPV6_TCLASS = 67;

    /** The socket option for the path MTU discovery mode, such as {@link #IP_PMTUDISC_PROBE}. */
    public static final int IP_MTU_DISCOVER = 10;
    /**
     * Enables extended error reporting. A send fails with ENOBUFS when the interface queue is full. Network errors are
     * queued for MSG_ERRQUEUE, and each makes one later call fail, even an unrelated one.
     */
    public static final int IP_RECVERR = 11;
    /** Lets a socket be bound to an address that this host does not have yet. */
    public static final int IP_FREEBIND = 15;
    /**
     * The socket option for the interface of outgoing IPv4 multicasts, as a {@code struct in_addr} or {@code struct
     * ip_mreqn}.
     */
    public static final int IP_MULTICAST_IF = 32;

    public static final int IP_MULTICAST_TTL = 33;
    public static final int IP_MULTICAST_LOOP = 34;
    /**
     * The socket option that joins an IPv4 multicast group. Its value is a {@code struct ip_mreq}: group at 0,
     * interface address at 4.
     */
    public static final int IP_ADD_MEMBERSHIP = 35;

    /** The socket option for the index of the interface of outgoing IPv6 multicasts. */
    public static final int IPV6_MULTICAST_IF = 17;

    public static final int IPV6_MULTICAST_HOPS = 18;
    public static final int IPV6_MULTICAST_LOOP = 19;
    /**
     * The socket option that joins an IPv6 multicast group. Its value is a {@code struct ipv6_mreq}: group at 0, i32
     * interface index at 16.
     */
    public static final int IPV6_ADD_MEMBERSHIP = 20;

    /** IPv6 equivalent of IP_MTU_DISCOVER. */
    public static final int IPV6_MTU_DISCOVER = 23;
    /** IPv6 equivalent of IP_RECVERR. */
    public static final int IPV6_RECVERR = 25;

    public static final int IPV6_V6ONLY = 26;
    /** IPv6 equivalent of IP_FREEBIND. */
    public static final int IPV6_FREEBIND = 78;
    /** Never fragments packets and ignores the known path MTU. A send that exceeds the interface MTU fails. */
    public static final int IP_PMTUDISC_PROBE = 3;
    /** UDP segmentation offload (GSO): the size of the datagrams that one send is split into. */
    public static final int UDP_SEGMENT = 103;
    /** Receive offload: several datagrams in one receive, their size in a control message. */
    public static final int UDP_GRO = 104;

    private SocketOptions() {}
}
