package org.gatun.test.cpg;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.gatun.client.Cpg;
import org.gatun.client.CpgListener;
import org.gatun.client.CpgMember;
import org.gatun.client.CpgReason;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.test.engines.Await;
import org.gatun.test.hosts.HostThread;

/** A CPG client on one host that records its callbacks as text. Not thread-safe. */
final class RecordingCpgClient implements CpgListener, AutoCloseable {

    final List<String> messages = new ArrayList<>();
    final List<String> changes = new ArrayList<>();
    final List<String> rings = new ArrayList<>();
    private final Cpg cpg;

    RecordingCpgClient(final HostThread host, final boolean initialTotemConfiguration) {
        cpg = host.call(() -> Cpg.open(IpcEndpoint.abstractNames(), this, initialTotemConfiguration));
    }

    Cpg cpg() {
        return cpg;
    }

    /** Joins a group and waits for the configuration change that confirms it. */
    RecordingCpgClient joined(final String group) {
        retry("join", () -> cpg.join(group));
        await("joined", () -> !changes.isEmpty());
        return this;
    }

    /** Sends a message, dispatching events while the engine applies backpressure. */
    void send(final byte[] message) {
        try (Arena own = Arena.ofConfined()) {
            final MemorySegment bytes = own.allocate(Math.max(1, message.length), 8);
            MemorySegment.copy(message, 0, bytes, ValueLayout.JAVA_BYTE, 0, message.length);
            retry("multicast", () -> cpg.multicast(bytes, 0, message.length));
        }
    }

    void send(final String message) {
        send(message.getBytes(StandardCharsets.UTF_8));
    }

    /** A call that may return TRY_AGAIN. */
    interface Call {
        CsError run();
    }

    void retry(final String what, final Call call) {
        final CsError[] error = {CsError.TRY_AGAIN};
        await(what, () -> {
            error[0] = call.run();
            return error[0] != CsError.TRY_AGAIN;
        });
        if (error[0] != CsError.OK) {
            throw new AssertionError(what + ": " + error[0]);
        }
    }

    /** Dispatches until the condition holds. */
    void await(final String what, final BooleanSupplier condition) {
        Await.dispatchingUntil(
                what, () -> cpg.dispatch(Integer.MAX_VALUE, 20), condition::getAsBoolean, this::toString);
    }

    /** Dispatches until the connection is lost. Returns the result of the last dispatch. */
    int awaitLoss() {
        final int[] rc = {0};
        Await.holdsWithin(Await.TIMEOUT, Duration.ZERO, () -> (rc[0] = cpg.dispatch(Integer.MAX_VALUE, 100)) < 0);
        return rc[0];
    }

    /** Formats a short message as text, and a long one as length and hash code. */
    static String describe(final byte[] bytes) {
        return bytes.length <= 40
                ? new String(bytes, StandardCharsets.UTF_8)
                : bytes.length + ":" + Arrays.hashCode(bytes);
    }

    @Override
    public void deliver(
            final int nodeId, final int pid, final MemorySegment message, final long offset, final int length) {
        final byte[] bytes = new byte[length];
        MemorySegment.copy(message, ValueLayout.JAVA_BYTE, offset, bytes, 0, length);
        if (pid != ProcessHandle.current().pid()) {
            throw new AssertionError("pid=" + pid);
        }
        messages.add(nodeId + " " + describe(bytes));
    }

    @Override
    public void configurationChange(
            final List<CpgMember> members, final List<CpgMember> left, final List<CpgMember> joined) {
        changes.add(words(members) + " -" + words(left) + " +" + words(joined));
    }

    private static String words(final List<CpgMember> list) {
        return list.stream()
                .map(m -> {
                    if (m.pid() != ProcessHandle.current().pid()) {
                        throw new AssertionError("pid=" + m.pid());
                    }
                    return m.reason() == CpgReason.UNDEFINED ? "" + m.nodeId() : m.nodeId() + ":" + m.reason();
                })
                .collect(Collectors.joining(",", "[", "]"));
    }

    @Override
    public void totemConfigurationChange(final int ringNodeId, final long ringSequence, final int[] nodeIds) {
        rings.add(ringNodeId + "." + (ringSequence > 0 ? "n" : "0") + " " + Arrays.toString(nodeIds));
    }

    @Override
    public void close() {
        cpg.close();
    }

    @Override
    public String toString() {
        return "changes=" + changes + ", rings=" + rings + ", messages=" + messages.size();
    }
}
