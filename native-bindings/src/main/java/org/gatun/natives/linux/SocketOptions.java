package org.gatun.natives.linux;

import org.gatun.natives.abi.LinuxAbi;

/** Levels and names for {@link Sockets#setsockopt(int, int, int, int)}. */
public final class SocketOptions {
    public static final int SOL_SOCKET = LinuxAbi.SOL_SOCKET;
    public static final int SO_REUSEADDR = LinuxAbi.SO_REUSEADDR;
    public static final int SO_TYPE = LinuxAbi.SO_TYPE;
    public static final int SO_BROADCAST = LinuxAbi.SO_BROADCAST;
    public static final int SO_SNDBUF = LinuxAbi.SO_SNDBUF;
    public static final int SO_RCVBUF = LinuxAbi.SO_RCVBUF;

    public static final int SO_PRIORITY = LinuxAbi.SO_PRIORITY;

    public static final int SO_PASSCRED = LinuxAbi.SO_PASSCRED;
    /** The socket option that returns the peer's credentials as a {@code struct ucred}. */
    public static final int SO_PEERCRED = LinuxAbi.SO_PEERCRED;

    /**
     * The socket option that attaches a BPF program, given as a {@code struct sock_fprog}; see {@link SocketFilter}.
     */
    public static final int SO_ATTACH_FILTER = LinuxAbi.SO_ATTACH_FILTER;
    /** The socket option that removes the BPF program. Its {@code int} value is ignored. */
    public static final int SO_DETACH_FILTER = LinuxAbi.SO_DETACH_FILTER;
    /** Like SO_SNDBUF, but may exceed the system limit. Needs CAP_NET_ADMIN. */
    public static final int SO_SNDBUFFORCE = LinuxAbi.SO_SNDBUFFORCE;
    /** Like SO_RCVBUF, but may exceed the system limit. Needs CAP_NET_ADMIN. */
    public static final int SO_RCVBUFFORCE = LinuxAbi.SO_RCVBUFFORCE;
    /** Controls whether a Unix socket accepts SCM_RIGHTS messages. Since Linux 6.16. */
    public static final int SO_PASSRIGHTS = LinuxAbi.SO_PASSRIGHTS;

    public static final int IPPROTO_IP = LinuxAbi.IPPROTO_IP;

    public static final int IPPROTO_UDP = LinuxAbi.IPPROTO_UDP;
    public static final int IPPROTO_IPV6 = LinuxAbi.IPPROTO_IPV6;
    /** The socket option for the type-of-service byte of outgoing IPv4 packets, such as {@link #IPTOS_LOWDELAY}. */
    public static final int IP_TOS = LinuxAbi.IP_TOS;
    /** The type of service "minimize delay" of RFC 1349, which switches read as DSCP 4. */
    public static final int IPTOS_LOWDELAY = LinuxAbi.IPTOS_LOWDELAY;

    /** The socket option for the traffic class of outgoing IPv6 packets, which corresponds to {@link #IP_TOS}. */
    public static final int IPV6_TCLASS = LinuxAbi.IPV6_TCLASS;

    /** The socket option for the path MTU discovery mode, such as {@link #IP_PMTUDISC_PROBE}. */
    public static final int IP_MTU_DISCOVER = LinuxAbi.IP_MTU_DISCOVER;
    /**
     * Enables extended error reporting. A send fails with ENOBUFS when the interface queue is full. Network errors are
     * queued for MSG_ERRQUEUE, and each makes one later call fail, even an unrelated one.
     */
    public static final int IP_RECVERR = LinuxAbi.IP_RECVERR;
    /** Lets a socket be bound to an address that this host does not have yet. */
    public static final int IP_FREEBIND = LinuxAbi.IP_FREEBIND;
    /**
     * The socket option for the interface of outgoing IPv4 multicasts, as a {@code struct in_addr} or {@code struct
     * ip_mreqn}.
     */
    public static final int IP_MULTICAST_IF = LinuxAbi.IP_MULTICAST_IF;

    public static final int IP_MULTICAST_TTL = LinuxAbi.IP_MULTICAST_TTL;
    public static final int IP_MULTICAST_LOOP = LinuxAbi.IP_MULTICAST_LOOP;
    /**
     * The socket option that joins an IPv4 multicast group. Its value is a {@code struct ip_mreq}.
     */
    public static final int IP_ADD_MEMBERSHIP = LinuxAbi.IP_ADD_MEMBERSHIP;

    /** The socket option for the index of the interface of outgoing IPv6 multicasts. */
    public static final int IPV6_MULTICAST_IF = LinuxAbi.IPV6_MULTICAST_IF;

    public static final int IPV6_MULTICAST_HOPS = LinuxAbi.IPV6_MULTICAST_HOPS;
    public static final int IPV6_MULTICAST_LOOP = LinuxAbi.IPV6_MULTICAST_LOOP;
    /**
     * The socket option that joins an IPv6 multicast group. Its value is a {@code struct ipv6_mreq}.
     */
    public static final int IPV6_ADD_MEMBERSHIP = LinuxAbi.IPV6_ADD_MEMBERSHIP;

    /** IPv6 equivalent of IP_MTU_DISCOVER. */
    public static final int IPV6_MTU_DISCOVER = LinuxAbi.IPV6_MTU_DISCOVER;
    /** IPv6 equivalent of IP_RECVERR. */
    public static final int IPV6_RECVERR = LinuxAbi.IPV6_RECVERR;

    public static final int IPV6_V6ONLY = LinuxAbi.IPV6_V6ONLY;
    /** IPv6 equivalent of IP_FREEBIND. */
    public static final int IPV6_FREEBIND = LinuxAbi.IPV6_FREEBIND;
    /** Never fragments packets and ignores the known path MTU. A send that exceeds the interface MTU fails. */
    public static final int IP_PMTUDISC_PROBE = LinuxAbi.IP_PMTUDISC_PROBE;
    /** UDP segmentation offload (GSO): the size of the datagrams that one send is split into. */
    public static final int UDP_SEGMENT = LinuxAbi.UDP_SEGMENT;
    /** Receive offload: several datagrams in one receive, their size in a control message. */
    public static final int UDP_GRO = LinuxAbi.UDP_GRO;

    private SocketOptions() {}
}
