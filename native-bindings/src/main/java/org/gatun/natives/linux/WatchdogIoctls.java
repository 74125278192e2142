package org.gatun.natives.linux;

/**
 * The ioctl commands of a watchdog device ({@code linux/watchdog.h}), for {@link FileSyscalls#ioctl}. The argument is a
 * u32 unless noted otherwise.
 *
 * <p>{@code struct watchdog_info}: u32 options at 0 ({@code WDIOF_…}), u32 firmware version at 4, 32-byte identity
 * string at 8.
 */
public final class WatchdogIoctls {
    /** The ioctl that reads a watchdog device's identity and features into a {@code struct watchdog_info}. */
    public static final long WDIOC_GETSUPPORT = 0x80285700L;
    /** The ioctl that sets a watchdog device's options, given as {@code WDIOS_…} bits. */
    public static final long WDIOC_SETOPTIONS = 0x80045704L;
    /** Restarts the watchdog timer. The argument is unused. */
    public static final long WDIOC_KEEPALIVE = 0x80045705L;
    /**
     * The ioctl that sets the watchdog timeout in seconds. The driver writes back the timeout that it actually uses.
     */
    public static final long WDIOC_SETTIMEOUT = 0xc0045706L;
    /** The ioctl that reads the watchdog timeout in seconds. */
    public static final long WDIOC_GETTIMEOUT = 0x80045707L;
    /** Capability flag: the timeout is configurable. */
    public static final int WDIOF_SETTIMEOUT = 0x80;
    /** Option that enables the device. */
    public static final int WDIOS_ENABLECARD = 2;
    /** Size of {@code struct watchdog_info}. */
    public static final int WATCHDOG_INFO_SIZE = 40;
    /** Offset of the identity string in {@code struct watchdog_info}. */
    public static final int IDENTITY = 8;
    /** Length of the identity string in bytes. */
    public static final int IDENTITY_LENGTH = 32;

    private WatchdogIoctls() {}
}
