package org.gatun.natives.knet;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.util.concurrent.atomic.AtomicReference;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.knet.generated.LibKnet;
import org.gatun.natives.knet.generated.knet_handle_enable_pmtud_notify$pmtud_notify_fn;
import org.gatun.natives.knet.generated.knet_handle_enable_sock_notify$sock_notify_fn;
import org.gatun.natives.knet.generated.knet_host_enable_status_change_notify$host_status_change_notify_fn;

/**
 * The upcall stubs through which libknet calls a {@link KnetListener}. They catch all exceptions, which would otherwise
 * crash the process. Thread-safe.
 *
 * <p>A libknet thread that makes an upcall is attached to the JVM and detaches when it exits. libknet cancels its
 * threads at that very moment ({@code pthread_cancel} before {@code pthread_join}), which could kill one while it holds
 * JVM locks. Every upcall therefore disables cancellation for its thread. The threads all exit on their own.
 */
final class KnetUpcalls {
    private static final int UNICAST = 0;
    private static final int BROADCAST = 1;
    private static final int DROP = -1;
    /** The signature of {@code dst_host_filter_fn}. Pointers are longs, so that no segment is allocated per message. */
    private static final FunctionDescriptor FILTER = FunctionDescriptor.of(
            JAVA_INT,
            JAVA_LONG,
            JAVA_LONG,
            JAVA_LONG,
            JAVA_BYTE,
            JAVA_SHORT,
            JAVA_SHORT,
            JAVA_LONG,
            JAVA_LONG,
            JAVA_LONG);

    /** The function only sets a thread-local word, so it is safe as a critical call. */
    private static final MethodHandle SET_CANCEL_STATE = Linker.nativeLinker()
            .downcallHandle(
                    Linker.nativeLinker().defaultLookup().findOrThrow("pthread_setcancelstate"),
                    FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS),
                    Linker.Option.critical(false));

    private static final MemorySegment MEMORY = MemorySegment.NULL.reinterpret(Long.MAX_VALUE);

    private final KnetListener listener;
    private final AtomicReference<Throwable> failure = new AtomicReference<>();

    KnetUpcalls(final KnetListener listener) {
        this.listener = listener;
    }

    /** Returns and clears the first exception since the last call, or {@code null} if there was none. */
    Throwable failure() {
        return failure.getAndSet(null);
    }

    MemorySegment filter(final Arena arena) {
        final MethodHandle target;
        try {
            target = MethodHandles.lookup().bind(this, "onFilter", FILTER.toMethodType());
        } catch (final ReflectiveOperationException e) {
            throw new LinkageError("cannot find the filter callback", e);
        }
        return Linker.nativeLinker().upcallStub(target, FILTER, arena);
    }

    MemorySegment socket(final Arena arena) {
        return knet_handle_enable_sock_notify$sock_notify_fn.allocate(
                (data, fd, channel, direction, result, errno) -> guard(
                        () -> listener.onSocket(fd, channel, direction == LibKnet.KNET_NOTIFY_TX(), result, errno)),
                arena);
    }

    MemorySegment host(final Arena arena) {
        return knet_host_enable_status_change_notify$host_status_change_notify_fn.allocate(
                (data, host, reachable, remote, external) ->
                        guard(() -> listener.onHost(Short.toUnsignedInt(host), reachable != 0)),
                arena);
    }

    MemorySegment mtu(final Arena arena) {
        return knet_handle_enable_pmtud_notify$pmtud_notify_fn.allocate(
                (data, mtu) -> guard(() -> listener.onMtu(mtu)), arena);
    }

    private void guard(final Runnable callback) {
        try {
            disableCancellation();
            callback.run();
        } catch (final Throwable t) {
            failure.compareAndSet(null, t);
        }
    }

    @SuppressWarnings("unused") // Called by libknet through a method handle.
    private int onFilter(
            final long data,
            final long message,
            final long length,
            final byte direction,
            final short self,
            final short source,
            final long channel,
            final long hosts,
            final long hostCount) {
        try {
            disableCancellation();
            final int destination = listener.destination(MEMORY, message, length, MEMORY.get(JAVA_BYTE, channel));
            if (destination == KnetListener.ALL_NODES) {
                return BROADCAST;
            }
            if (destination == KnetListener.NO_NODE) {
                return DROP;
            }
            MEMORY.set(JAVA_SHORT, hosts, (short) destination);
            MEMORY.set(JAVA_LONG, hostCount, 1);
            return UNICAST;
        } catch (final Throwable t) {
            failure.compareAndSet(null, t);
            return DROP;
        }
    }

    private static void disableCancellation() throws Throwable {
        final int ignored = (int) SET_CANCEL_STATE.invokeExact(LinuxAbi.PTHREAD_CANCEL_DISABLE, MemorySegment.NULL);
    }
}
