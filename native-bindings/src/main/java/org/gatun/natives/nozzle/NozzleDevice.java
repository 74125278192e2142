package org.gatun.natives.nozzle;

import static org.gatun.natives.link.CFunction.status;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Optional;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.link.CFunction;
import org.gatun.natives.link.NativeLibrary;
import org.gatun.natives.linux.LinuxException;
import org.gatun.natives.nozzle.generated.LibNozzle;

/**
 * A tap device, managed through libnozzle, that exists until this object is closed. Calls return 0 or the negated
 * errno, and {@code -EINVAL} after {@link #close}. Thread-safe, because libnozzle serializes calls.
 */
public final class NozzleDevice implements AutoCloseable {
    /** Must be loaded first, because the generated bindings give no useful error if the library is missing. */
    private static final NativeLibrary LIBRARY = NativeLibrary.load("libnozzle", "1.25", "libnozzle.so.1");

    public static final int PRE_UP = LibNozzle.NOZZLE_PREUP();
    public static final int UP = LibNozzle.NOZZLE_UP();
    public static final int DOWN = LibNozzle.NOZZLE_DOWN();
    public static final int POST_DOWN = LibNozzle.NOZZLE_POSTDOWN();
    /** Maximum length of a device name in bytes. */
    public static final int NAME_MAX = LinuxAbi.IFNAMSIZ - 1;
    /** Result of {@link #runScript} when the script failed. */
    public static final int SCRIPT_FAILED = -2000;

    private static final CFunction OPEN = LIBRARY.function("nozzle_open");
    private static final CFunction CLOSE = LIBRARY.function("nozzle_close");
    private static final CFunction SET_UP = LIBRARY.function("nozzle_set_up");
    private static final CFunction SET_DOWN = LIBRARY.function("nozzle_set_down");
    private static final CFunction SET_MAC = LIBRARY.function("nozzle_set_mac");
    private static final CFunction ADD_IP = LIBRARY.function("nozzle_add_ip");
    private static final CFunction GET_FD = LIBRARY.function("nozzle_get_fd");
    private static final CFunction RUN_UPDOWN = LIBRARY.function("nozzle_run_updown");
    /** libc's function, which the lookup finds among the library's dependencies. */
    private static final CFunction FREE = LIBRARY.function("free");

    private static final String MAC = "[0-9A-Fa-f]{1,2}(:[0-9A-Fa-f]{1,2}){5}";

    private final String name;
    private long handle;

    private NozzleDevice(final String name, final long handle) {
        this.name = name;
        this.handle = handle;
    }

    /**
     * Creates a device with {@code nozzle_open}. It starts down and without addresses.
     *
     * @param requestedName at most {@link #NAME_MAX} bytes, or empty to let the kernel choose
     * @param scripts the absolute path of the script directory for {@link #runScript}, or {@code null} for none
     * @throws LinuxException with E2BIG if the name is too long, EBUSY if it is in use, EPERM without CAP_NET_ADMIN, or
     *     ENOENT if {@code /dev/net/tun} is missing
     */
    public static NozzleDevice open(final String requestedName, final String scripts) {
        try (Arena scratch = Arena.ofConfined()) {
            final MemorySegment requested = scratch.allocateFrom(requestedName);
            final MemorySegment text = scratch.allocate(Math.max(NAME_MAX + 1L, requested.byteSize()))
                    .copyFrom(requested);
            final long path =
                    scripts == null ? 0 : scratch.allocateFrom(scripts).address();
            final long handle = OPEN.call(text.address(), text.byteSize(), path);
            if (handle == 0) {
                throw new LinuxException("nozzle_open", CFunction.errno());
            }
            return new NozzleDevice(text.getString(0), handle);
        }
    }

    /** Returns the interface name. */
    public String name() {
        return name;
    }

    /**
     * Returns the descriptor for reading and writing frames, from {@code nozzle_get_fd}. It is closed with the device.
     */
    public int fd() {
        return status(GET_FD.call(handle));
    }

    /** Brings the device up with {@code nozzle_set_up}. Idempotent. */
    public int setUp() {
        return status(SET_UP.call(handle));
    }

    /** Takes the device down with {@code nozzle_set_down}. Idempotent. */
    public int setDown() {
        return status(SET_DOWN.call(handle));
    }

    /** Sets the MAC address, given as six colon-separated hexadecimal numbers, with {@code nozzle_set_mac}. */
    public int setMac(final String mac) {
        if (!mac.matches(MAC)) {
            // libnozzle would crash on a malformed address.
            throw new IllegalArgumentException("not a MAC address: mac=" + mac);
        }
        try (Arena scratch = Arena.ofConfined()) {
            return status(SET_MAC.call(handle, scratch.allocateFrom(mac).address()));
        }
    }

    /**
     * Adds an IP address with {@code nozzle_add_ip}. Returns -EINVAL if the address or its prefix length is invalid.
     */
    public int addAddress(final String address, final String prefix) {
        try (Arena scratch = Arena.ofConfined()) {
            final long text = scratch.allocateFrom(address).address();
            return status(ADD_IP.call(handle, text, scratch.allocateFrom(prefix).address()));
        }
    }

    /**
     * The result of running an up/down script.
     *
     * @param result 0, {@code -ENOENT} if there is no script, or {@link #SCRIPT_FAILED}
     * @param output the combined standard output and standard error
     */
    public record ScriptResult(int result, Optional<String> output) {}

    /**
     * Runs the device's script for an action ({@link #PRE_UP} to {@link #POST_DOWN}) with {@code nozzle_run_updown},
     * and waits for it to exit.
     */
    public ScriptResult runScript(final int action) {
        try (Arena scratch = Arena.ofConfined()) {
            final MemorySegment output = scratch.allocate(ValueLayout.ADDRESS);
            final int rc = (int) RUN_UPDOWN.call(handle, action, output.address());
            final int result = rc == -1 ? -CFunction.errno() : rc == 0 ? 0 : SCRIPT_FAILED;
            final long pointer = output.get(ValueLayout.JAVA_LONG, 0);
            final String text = CFunction.string(pointer);
            FREE.call(pointer);
            return new ScriptResult(result, Optional.ofNullable(text));
        }
    }

    /** Removes the device with {@code nozzle_close}. Idempotent. */
    @Override
    public void close() {
        CLOSE.call(handle);
        handle = 0;
    }
}
