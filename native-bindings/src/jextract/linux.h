/* The Linux and glibc definitions that Gatun uses. linux.args selects from them. */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <ifaddrs.h>
#include <limits.h>
#include <net/if.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/ip.h>
#include <netinet/udp.h>
#include <poll.h>
#include <pthread.h>
#include <pwd.h>
#include <sched.h>
#include <semaphore.h>
#include <signal.h>
#include <stddef.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/reboot.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <syslog.h>
#include <time.h>
#include <linux/filter.h>
#include <linux/futex.h>
#include <linux/openat2.h>
#include <linux/pkt_sched.h>
#include <linux/seccomp.h>
#include <linux/watchdog.h>

/* Added in Linux 6.16, which is newer than the headers of Debian 12 and 13. From asm-generic/socket.h. */
#ifndef SO_PASSRIGHTS
#define SO_PASSRIGHTS 83
#endif

/* aarch64 has no such system call. There, glibc implements epoll_wait() with epoll_pwait. */
#ifndef SYS_epoll_wait
#define SYS_epoll_wait SYS_epoll_pwait
#endif

#define SIG_IGN_ADDRESS ((long) SIG_IGN)

/* Struct layouts as constants. jextract's struct classes would compute the same numbers at every JVM start. */
#define SIZE(name) sizeof_##name = sizeof(struct name)
#define OFFSET(name, field) name##_##field = offsetof(struct name, field)

enum {
    SIZE(addrinfo), OFFSET(addrinfo, ai_addr), OFFSET(addrinfo, ai_addrlen),
        OFFSET(addrinfo, ai_next), OFFSET(addrinfo, ai_protocol), OFFSET(addrinfo, ai_socktype),
    SIZE(cmsghdr), OFFSET(cmsghdr, cmsg_len), OFFSET(cmsghdr, cmsg_level), OFFSET(cmsghdr, cmsg_type),
    SIZE(epoll_event), OFFSET(epoll_event, data), OFFSET(epoll_event, events),
    SIZE(group), OFFSET(group, gr_gid),
    SIZE(ifaddrs), OFFSET(ifaddrs, ifa_addr), OFFSET(ifaddrs, ifa_flags), OFFSET(ifaddrs, ifa_name),
        OFFSET(ifaddrs, ifa_netmask), OFFSET(ifaddrs, ifa_next),
    SIZE(iovec), OFFSET(iovec, iov_base), OFFSET(iovec, iov_len),
    SIZE(ip_mreq), OFFSET(ip_mreq, imr_interface),
    SIZE(ipv6_mreq), OFFSET(ipv6_mreq, ipv6mr_interface),
    SIZE(mmsghdr), OFFSET(mmsghdr, msg_len),
    SIZE(msghdr), OFFSET(msghdr, msg_control), OFFSET(msghdr, msg_controllen), OFFSET(msghdr, msg_flags),
        OFFSET(msghdr, msg_iov), OFFSET(msghdr, msg_iovlen), OFFSET(msghdr, msg_name), OFFSET(msghdr, msg_namelen),
    SIZE(open_how), OFFSET(open_how, flags), OFFSET(open_how, resolve),
    SIZE(passwd), OFFSET(passwd, pw_uid),
    SIZE(pollfd), OFFSET(pollfd, events), OFFSET(pollfd, fd), OFFSET(pollfd, revents),
    SIZE(rlimit), OFFSET(rlimit, rlim_cur), OFFSET(rlimit, rlim_max),
    SIZE(sched_param), OFFSET(sched_param, sched_priority),
    SIZE(sigaction), OFFSET(sigaction, sa_flags), OFFSET(sigaction, sa_handler),
    OFFSET(sock_filter, jf), OFFSET(sock_filter, jt), OFFSET(sock_filter, k),
    SIZE(sock_fprog), OFFSET(sock_fprog, filter), OFFSET(sock_fprog, len),
    SIZE(sockaddr_in), OFFSET(sockaddr_in, sin_addr), OFFSET(sockaddr_in, sin_port),
    SIZE(sockaddr_in6), OFFSET(sockaddr_in6, sin6_addr), OFFSET(sockaddr_in6, sin6_port),
        OFFSET(sockaddr_in6, sin6_scope_id),
    SIZE(sockaddr_storage),
    SIZE(sockaddr_un), OFFSET(sockaddr_un, sun_path),
    OFFSET(sockaddr, sa_family),
    SIZE(timespec), OFFSET(timespec, tv_nsec), OFFSET(timespec, tv_sec),
    SIZE(ucred), OFFSET(ucred, gid), OFFSET(ucred, pid), OFFSET(ucred, uid),
    SIZE(watchdog_info), OFFSET(watchdog_info, identity), OFFSET(watchdog_info, options),
    sizeof_identity = sizeof(((struct watchdog_info *) 0)->identity),
    sizeof_sem_t = sizeof(sem_t),
    sizeof_sigset_t = sizeof(sigset_t),
    sizeof_sun_path = sizeof(((struct sockaddr_un *) 0)->sun_path),
    CMSG_ALIGNMENT = CMSG_ALIGN(1),
};

_Static_assert(sizeof(struct sock_filter) == sizeof(long), "SocketFilter stores an instruction in a long");
_Static_assert(sockaddr_in_sin_port == sockaddr_in6_sin6_port, "SocketAddresses.port ignores the family");
