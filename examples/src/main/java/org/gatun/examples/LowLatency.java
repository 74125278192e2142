package org.gatun.examples;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import org.gatun.client.Cpg;
import org.gatun.client.CpgClaim;
import org.gatun.client.CpgListener;
import org.gatun.client.CsException;
import org.gatun.ipc.api.CsError;

/**
 * Sends timestamps to itself, one at a time, and prints their latency. It writes each message in place and busy-polls,
 * so it neither allocates nor sleeps. The optional argument is the number of messages.
 */
public final class LowLatency implements CpgListener {
    private static final int BATCH = 16;

    private final long[] latenciesNs;
    private final int pid = (int) ProcessHandle.current().pid();
    private int nodeId;
    private int received;

    private LowLatency(final int messages) {
        latenciesNs = new long[messages];
    }

    public static void main(final String[] arguments) throws CsException {
        new LowLatency(arguments.length > 0 ? Integer.parseInt(arguments[0]) : 200_000).run();
    }

    private void run() throws CsException {
        try (Cpg cpg = Cpg.open(this)) {
            nodeId = cpg.localNodeId();
            while (!isAccepted(cpg.join("low-latency"))) {
                Thread.onSpinWait();
            }
            // The first event confirms the join.
            check(cpg.dispatch(1, -1));
            final CpgClaim claim = new CpgClaim();
            for (int sent = 0; received < latenciesNs.length; ) {
                if (sent == received && isAccepted(cpg.tryClaim(Long.BYTES, claim))) {
                    claim.segment().set(ValueLayout.JAVA_LONG_UNALIGNED, claim.offset(), System.nanoTime());
                    sent += isAccepted(claim.commit()) ? 1 : 0;
                }
                check(cpg.poll(BATCH));
                Thread.onSpinWait();
            }
        }
        Arrays.sort(latenciesNs);
        System.out.println(
                "p50 " + latenciesNs[received / 2] + " ns, p99 " + latenciesNs[(int) (received * 0.99)] + " ns");
    }

    @Override
    public void deliver(
            final int fromNode, final int fromPid, final MemorySegment message, final long offset, final int length) {
        if (fromNode == nodeId && fromPid == pid) {
            latenciesNs[received++] = System.nanoTime() - message.get(ValueLayout.JAVA_LONG_UNALIGNED, offset);
        }
    }

    /** Returns false under backpressure. */
    private static boolean isAccepted(final CsError error) throws CsException {
        if (error != CsError.OK && error != CsError.TRY_AGAIN) {
            throw new CsException("request", error);
        }
        return error == CsError.OK;
    }

    private static void check(final int events) throws CsException {
        if (events < 0) {
            throw new CsException("dispatch", CsError.LIBRARY);
        }
    }
}
