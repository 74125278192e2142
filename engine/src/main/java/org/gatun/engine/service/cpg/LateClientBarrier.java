package org.gatun.engine.service.cpg;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.service.ServiceContext;
import org.gatun.engine.service.ServiceTimers;
import org.slf4j.Logger;

/**
 * Keeps an evicted node from merging until its clients have caught up. The node delivers its last messages in a ring of
 * its own, so no other node has them. A client must read them between the report that quorum is lost and the report that
 * it is back, although reports and messages arrive on separate connections.
 *
 * <pre>
 *  from     event                                            to       effect
 *  idle     an evicted node has reported the loss of quorum  waiting  the node stays alone
 *  waiting  a process has read its quorum events             waiting  it gets its cpg events
 *  waiting  all group members have read their cpg events     idle     the node merges
 *  waiting  token + consensus passes, or the gate is full    idle     all get their events, and the node merges
 * </pre>
 *
 * The model is {@code src/test/spin/late.pml}. Confined to the ring thread.
 */
final class LateClientBarrier {
    private static final Logger LOGGER = Loggers.get("CPG");
    /** A client does not signal that it has read an event, so its queue is polled. */
    private static final long POLL_NS = 10_000_000L;

    private final ServiceContext context;
    private final CpgEventGate gate;
    private final Collection<CpgConnection> connections;
    private final ServiceTimers.Timer timer;
    private boolean isWaiting;
    private long deadlineNs;

    LateClientBarrier(
            final ServiceContext context, final CpgEventGate gate, final Collection<CpgConnection> connections) {
        this.context = context;
        this.gate = gate;
        this.connections = connections;
        this.timer = context.timers().create(this::poll);
    }

    /** Called after each synchronisation, which has reported the quorum. Opens the gate, at once or client by client. */
    void onQuorumReported() {
        if (isWaiting) {
            return;
        }
        final long timeoutNs = context.stayAloneIfEvicted();
        if (timeoutNs == 0) {
            gate.open(_ -> true);
            return;
        }
        isWaiting = true;
        deadlineNs = context.timers().nowNs() + timeoutNs;
        connections.forEach(gate::hold);
        poll();
    }

    private void poll() {
        final Set<Integer> uninformed = context.pidsWithUnreadQuorum();
        gate.open(connection -> !uninformed.contains(connection.session.pid()));
        final List<Integer> late = connections.stream()
                .filter(connection ->
                        connection.receives() && (connection.isHeld || connection.session.hasUnreadEvents()))
                .map(connection -> connection.session.pid())
                .distinct()
                .toList();
        if (!late.isEmpty()) {
            if (context.timers().nowNs() - deadlineNs < 0 && !gate.isFull()) {
                timer.start(POLL_NS);
                return;
            }
            LOGGER.warn("Merging although clients have not read their events since the eviction: pids={}", late);
        }
        isWaiting = false;
        gate.open(_ -> true);
        context.resumeMerging();
    }
}
