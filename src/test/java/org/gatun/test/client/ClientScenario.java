package org.gatun.test.client;

import com.sun.management.ThreadMXBean;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.gatun.Gatun;
import org.gatun.GatunException;
import org.gatun.Group;
import org.gatun.SegmentListener;
import org.gatun.client.Cpg;
import org.gatun.client.CpgClaim;
import org.gatun.client.CsException;
import org.gatun.embedded.GatunEngine;
import org.gatun.ipc.api.ClientEndpoint;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.test.hosts.TimeoutFactor;

/** The programs of {@link ClientPathTest}, selected by the first argument. The second is "daemon" or "embedded". */
final class ClientScenario {
    static final String GROUP = "client-path";

    /** Differs from the port of the host's daemon. */
    private static final int EMBEDDED_PORT = 5505;

    private static final int MESSAGES = 500;
    private static final long IDLE_NS = 200_000_000;
    private static final Duration TIMEOUT = TimeoutFactor.scale(Duration.ofSeconds(10));

    private final MemorySegment message = Arena.ofAuto().allocate(64);
    private final ClientEndpoint endpoint;
    private int delivered;

    private ClientScenario(final ClientEndpoint endpoint) {
        this.endpoint = endpoint;
    }

    public static void main(final String[] arguments) throws Exception {
        final ClientScenario scenario = new ClientScenario(
                arguments[1].equals("daemon")
                        ? IpcEndpoint.standard()
                        : GatunEngine.builder()
                                .node(1, "127.0.0.1")
                                .port(EMBEDDED_PORT)
                                .start()
                                .endpoint());
        try {
            System.out.println("result "
                    + switch (arguments[0]) {
                        case "claim" -> scenario.claim();
                        case "allocation" -> scenario.allocation();
                        case "virtual" -> scenario.pollOnVirtualThread();
                        default -> throw new IllegalArgumentException(arguments[0]);
                    });
        } catch (final GatunException e) {
            System.out.println("result " + e.getMessage());
        }
        System.in.readAllBytes();
        System.exit(0);
    }

    /** Commits one message, and leaves a second one claimed. */
    private String claim() throws CsException {
        final Cpg cpg = Cpg.open(
                endpoint, (nodeId, pid, segment, offset, length) -> {}, /* initialTotemConfiguration= */ false);
        while (cpg.join(GROUP) == CsError.TRY_AGAIN) {
            Thread.yield();
        }
        cpg.dispatch(1, -1);
        final CpgClaim claim = new CpgClaim();
        for (final String text : List.of("committed", "claimed")) {
            while (cpg.tryClaim(text.length(), claim) == CsError.TRY_AGAIN) {
                Thread.yield();
            }
            MemorySegment.copy(
                    MemorySegment.ofArray(text.getBytes(StandardCharsets.US_ASCII)),
                    0,
                    claim.segment(),
                    claim.offset(),
                    text.length());
            if (text.equals("committed")) {
                claim.commit();
            }
        }
        return "claimed";
    }

    /** Returns the bytes that this thread allocates per message while it busy-polls, in the best of several rounds. */
    private String allocation() {
        final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        final Gatun gatun = Gatun.builder().endpoint(endpoint).pollByCaller().connect();
        final Group group = gatun.join(GROUP, (SegmentListener) (from, segment, offset, length) -> delivered++);
        long least = Long.MAX_VALUE;
        for (int round = 0; round < 10 && least > 0; round++) {
            final long before = threads.getCurrentThreadAllocatedBytes();
            for (delivered = 0; delivered < MESSAGES; ) {
                group.send(message, 0, (int) message.byteSize());
                while (gatun.poll(Duration.ZERO) == 0) {
                    Thread.yield();
                }
            }
            // While no message arrives, the client checks whether the engine has crashed.
            for (final long startNs = System.nanoTime(); System.nanoTime() - startNs < IDLE_NS; ) {
                gatun.poll(Duration.ZERO);
            }
            least = Math.min(least, (threads.getCurrentThreadAllocatedBytes() - before) / MESSAGES);
        }
        return Long.toString(least);
    }

    /** Returns whether a virtual thread gets a message through while another polls on the only carrier thread. */
    private String pollOnVirtualThread() throws InterruptedException {
        final Gatun gatun = Gatun.builder().endpoint(endpoint).pollByCaller().connect();
        final Semaphore deliveries = new Semaphore(0);
        final Group group = gatun.join(GROUP, (from, text) -> deliveries.release());
        final List<Boolean> results = new ArrayList<>();
        for (final Duration timeout : List.of(Duration.ofHours(1), Duration.ZERO)) {
            final AtomicBoolean polls = new AtomicBoolean(true);
            final Semaphore started = new Semaphore(0);
            final Thread poller = Thread.ofVirtual().start(() -> {
                started.release();
                while (polls.get()) {
                    gatun.poll(timeout);
                }
            });
            started.acquire();
            Thread.ofVirtual().start(() -> group.send("hello"));
            results.add(deliveries.tryAcquire(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
            polls.set(false);
            gatun.wakeup();
            poller.join();
        }
        return results.toString();
    }
}
