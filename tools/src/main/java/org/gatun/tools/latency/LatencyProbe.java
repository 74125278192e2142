package org.gatun.tools.latency;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.gatun.client.Cpg;
import org.gatun.client.CsException;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.FileSyscalls;

/** Runs a {@link ProbeProtocol} on the calling thread, as an ordinary CPG client of Gatun or C corosync. Stateless. */
public final class LatencyProbe {
    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long JOIN_RETRY_NS = TimeUnit.MILLISECONDS.toNanos(10);
    /** The number of events between two checks of the schedule. */
    private static final int BATCH = 64;

    private LatencyProbe() {}

    /**
     * Measures, and returns at the latest {@link ProbeProtocol#DRAIN_NS} after the phases of the settings have passed.
     *
     * @param isGatun whether the local engine is Gatun, which the other probes report
     * @param onStart runs when the wait for other probes ends
     * @throws CsException if the engine is not running, exits, denies access, or refuses the join until the stall timeout
     */
    public static LatencyResult measure(
            final IpcEndpoint endpoint, final ProbeSettings settings, final boolean isGatun, final Runnable onStart)
            throws CsException {
        final ProbeProtocol protocol =
                new ProbeProtocol(settings, isGatun, System::nanoTime, new SplittableRandom(), onStart);
        try (Arena arena = Arena.ofConfined();
                Cpg cpg = Cpg.open(endpoint, protocol, /* initialTotemConfiguration= */ true)) {
            protocol.setLocalNodeId(cpg.localNodeId());
            join(cpg, settings);
            final ProbeProtocol.Sender sender = message -> cpg.multicast(message, 0, ProbeProtocol.MESSAGE_BYTES);
            final MemorySegment descriptor = arena.allocate(LinuxAbi.SIZEOF_POLLFD, Long.BYTES);
            final MemorySegment timeout = arena.allocate(LinuxAbi.SIZEOF_TIMESPEC, Long.BYTES);
            FileSyscalls.setPollFd(descriptor, 0, cpg.fd(), LinuxAbi.POLLIN);
            while (!protocol.isFinished()) {
                // The timeout of dispatch has whole milliseconds. Deliveries would often wake the probe in the rest of
                // one, and its requests would follow the token instead of the schedule.
                final long waitNs = protocol.doWork(sender);
                timeout.set(ValueLayout.JAVA_LONG, LinuxAbi.TIMESPEC_TV_SEC, waitNs / SECOND_NS);
                timeout.set(ValueLayout.JAVA_LONG, LinuxAbi.TIMESPEC_TV_NSEC, waitNs % SECOND_NS);
                final int ready = FileSyscalls.ppoll(descriptor, timeout);
                Errno.check("ppoll", ready == -LinuxAbi.EINTR ? 0 : ready);
                final int events = cpg.dispatch(BATCH, 0);
                if (events < 0) {
                    throw new CsException("receive probe message", CsError.of(-events));
                }
            }
            return protocol.finish();
        }
    }

    private static void join(final Cpg cpg, final ProbeSettings settings) throws CsException {
        final String group = settings.group();
        final long startNs = System.nanoTime();
        for (CsError error = cpg.join(group); error != CsError.OK; error = cpg.join(group)) {
            if (error != CsError.TRY_AGAIN
                    || System.nanoTime() - startNs > settings.stallTimeout().toNanos()) {
                throw new CsException("join", error);
            }
            LockSupport.parkNanos(JOIN_RETRY_NS);
        }
    }
}
