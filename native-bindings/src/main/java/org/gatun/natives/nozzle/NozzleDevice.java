package org.gatun.natives.nozzle;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.Optional;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.link.ErrnoCapture;
import org.gatun.natives.link.NativeLibrary;
import org.gatun.natives.link.TypedFunction;
import org.gatun.natives.linux.LinuxException;
import org.gatun.natives.nozzle.generated.LibNozzle;

/**
 * A tap device, managed through libnozzle, that exists until this object is closed. Calls return 0 or the negated
 * errno, and {@code -EINVAL} after {@link #close}. Thread-safe, because libnozzle serializes calls.
 */
public final class NozzleDevice implements AutoCloseable {
    /**
     * The libnozzle library. It must be loaded first, because the generated bindings give no useful error if it is
     * missing.
     */
    private static final NativeLibrary LIBRARY = NativeLibrary.load("libnozzle.so.1", "libnozzle", "1.25");

    public static final int PRE_UP = LibNozzle.NOZZLE_PREUP();
    public static final int UP = LibNozzle.NOZZLE_UP();
    public static final int DOWN = LibNozzle.NOZZLE_DOWN();
    public static final int POST_DOWN = LibNozzle.NOZZLE_POSTDOWN();
    /** Maximum length of a device name in bytes. */
    public static final int NAME_MAX = LinuxAbi.IFNAMSIZ - 1;
    /** Result of {@link #runScript} when the script failed. */
    public static final int SCRIPT_FAILED = -2000;

    private static final TypedFunction OPEN = LIBRARY.withErrno("nozzle_open", LibNozzle.class);
    private static final TypedFunction CLOSE = LIBRARY.withErrno("nozzle_close", LibNozzle.class);
    private static final TypedFunction SET_UP = LIBRARY.withErrno("nozzle_set_up", LibNozzle.class);
    private static final TypedFunction SET_DOWN = LIBRARY.withErrno("nozzle_set_down", LibNozzle.class);
    private static final TypedFunction SET_MAC = LIBRARY.withErrno("nozzle_set_mac", LibNozzle.class);
    private static final TypedFunction ADD_IP = LIBRARY.withErrno("nozzle_add_ip", LibNozzle.class);
    private static final TypedFunction GET_FD = LIBRARY.withErrno("nozzle_get_fd", LibNozzle.class);
    private static final TypedFunction RUN_UPDOWN = LIBRARY.withErrno("nozzle_run_updown", LibNozzle.class);
    private static final MethodHandle FREE = Linker.nativeLinker()
            .downcallHandle(
                    Linker.nativeLinker().defaultLookup().findOrThrow("free"),
                    FunctionDescriptor.ofVoid(ValueLayout.ADDRESS));
    private static final String MAC = "[0-9A-Fa-f]{1,2}(:[0-9A-Fa-f]{1,2}){5}";

    private final String name;
    private MemorySegment handle;

    private NozzleDevice(final String name, final MemorySegment handle) {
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
            final MemorySegment path = scripts == null ? MemorySegment.NULL : scratch.allocateFrom(scripts);
            final MemorySegment handle = (MemorySegment) OPEN.call(text, text.byteSize(), path);
            if (handle.equals(MemorySegment.NULL)) {
                throw new LinuxException("nozzle_open", ErrnoCapture.errno());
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
        return GET_FD.result(handle);
    }

    /** Brings the device up with {@code nozzle_set_up}. Idempotent. */
    public int setUp() {
        return SET_UP.result(handle);
    }

    /** Takes the device down with {@code nozzle_set_down}. Idempotent. */
    public int setDown() {
        return SET_DOWN.result(handle);
    }

    /** Sets the MAC address, given as six colon-separated hexadecimal numbers, with {@code nozzle_set_mac}. */
    public int setMac(final String mac) {
        if (!mac.matches(MAC)) {
            // libnozzle would crash on a malformed address.
            throw new IllegalArgumentException("not a MAC address: mac=" + mac);
        }
        try (Arena scratch = Arena.ofConfined()) {
            return SET_MAC.result(handle, scratch.allocateFrom(mac));
        }
    }

    /**
     * Adds an IP address with {@code nozzle_add_ip}. Returns -EINVAL if the address or its prefix length is invalid.
     */
    public int addAddress(final String address, final String prefix) {
        try (Arena scratch = Arena.ofConfined()) {
            return ADD_IP.result(handle, scratch.allocateFrom(address), scratch.allocateFrom(prefix));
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
            final int rc = (int) RUN_UPDOWN.call(handle, (byte) action, output);
            final int errno = ErrnoCapture.errno();
            final MemorySegment text = output.get(ValueLayout.ADDRESS, 0);
            Optional<String> outputText = Optional.empty();
            if (!text.equals(MemorySegment.NULL)) {
                outputText = Optional.of(text.reinterpret(Long.MAX_VALUE).getString(0));
                FREE.invokeExact(text);
            }
            return new ScriptResult(rc == -1 ? -errno : rc == 0 ? 0 : SCRIPT_FAILED, outputText);
        } catch (final Throwable t) {
            throw ErrnoCapture.misuse("nozzle_run_updown", t);
        }
    }

    /** Removes the device with {@code nozzle_close}. Idempotent. */
    @Override
    public void close() {
        CLOSE.result(handle);
        handle = MemorySegment.NULL;
    }
}
