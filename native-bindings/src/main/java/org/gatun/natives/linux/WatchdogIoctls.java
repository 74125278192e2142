package org.gatun.natives.linux;

import org.gatun.natives.abi.LinuxAbi;

/**
 * The ioctl commands of a watchdog device ({@code linux/watchdog.h}), for {@link FileSyscalls#ioctl}. The argument is a
 * u32 unless noted otherwise.
 */
public final class WatchdogIoctls {
    /** The ioctl that reads a watchdog device's identity and features into a {@code struct watchdog_info}. */
    public static final long WDIOC_GETSUPPORT = LinuxAbi.WDIOC_GETSUPPORT;
    /** The ioctl that sets a watchdog device's options, given as {@code WDIOS_…} bits. */
    public static final long WDIOC_SETOPTIONS = LinuxAbi.WDIOC_SETOPTIONS;
    /** Restarts the watchdog timer. The argument is unused. */
    public static final long WDIOC_KEEPALIVE = LinuxAbi.WDIOC_KEEPALIVE;
    /**
     * The ioctl that sets the watchdog timeout in seconds. The driver writes back the timeout that it actually uses.
     */
    public static final long WDIOC_SETTIMEOUT = LinuxAbi.WDIOC_SETTIMEOUT;
    /** The ioctl that reads the watchdog timeout in seconds. */
    public static final long WDIOC_GETTIMEOUT = LinuxAbi.WDIOC_GETTIMEOUT;
    /** Capability flag: the timeout is configurable. */
    public static final int WDIOF_SETTIMEOUT = LinuxAbi.WDIOF_SETTIMEOUT;
    /** Option that enables the device. */
    public static final int WDIOS_ENABLECARD = LinuxAbi.WDIOS_ENABLECARD;
    /** Size of {@code struct watchdog_info}. */
    public static final int WATCHDOG_INFO_SIZE = LinuxAbi.SIZEOF_WATCHDOG_INFO;
    /** Offset of the identity string in {@code struct watchdog_info}. */
    public static final int IDENTITY = LinuxAbi.WATCHDOG_INFO_IDENTITY;
    /** Length of the identity string in bytes. */
    public static final int IDENTITY_LENGTH = LinuxAbi.SIZEOF_IDENTITY;

    private WatchdogIoctls() {}
}
