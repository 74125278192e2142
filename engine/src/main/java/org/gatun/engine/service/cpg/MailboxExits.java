package org.gatun.engine.service.cpg;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.gatun.engine.service.ServiceContext;
import org.gatun.engine.service.ServiceTimers;

/**
 * Finds proof that the process of a mailbox has exited, and multicasts it. <b>Invariant:</b> no exit is reported while a thread
 * of that process can run. A report only saves its receivers a timeout, so it may be missing.
 *
 * <pre>
 *  mailbox                  event                                       effect
 *  of another process       its connection ends without a leave         ask the kernel, at doubling intervals
 *                           the kernel says that the process has exited report the exit
 *                           the interval exceeds the token timeout      stop asking
 *  of the engine's process  it joins, or a node joins the ring          announce the engine's commitment for it
 *  announced by any node    it is removed from its group                forget the commitment
 *                           the exit notice of that commitment arrives  report the exit
 * </pre>
 *
 * The kernel closes the sockets of a process shortly before it has exited, so the first answer may be no. A commitment names
 * one run of an engine, so the notice of another run on the same node proves nothing. Confined to the ring thread.
 */
final class MailboxExits {
    private static final long FIRST_INTERVAL_NS = 1_000_000L;
    /** The delay while a synchronisation runs. A message sent then could precede the membership that it refers to. */
    private static final long SYNC_RETRY_NS = 5_000_000L;

    private static final int CHECKS_PER_CYCLE = 16;

    private record Check(CpgGroup group, long incarnation, BooleanSupplier hasExited, long dueNs, long intervalNs) {}

    private final ServiceContext context;
    private final GroupTable groups;
    private final CpgMailboxes mailboxes;
    private final MemorySegment commitment;
    private final ServiceTimers.Timer checkTimer;
    private final ServiceTimers.Timer announceTimer;
    private final PriorityQueue<Check> checks = new PriorityQueue<>((a, b) -> Long.signum(a.dueNs - b.dueNs));

    /** Takes the commitment to this engine's exit notice, or {@code null} if it has none. */
    MailboxExits(
            final ServiceContext context,
            final GroupTable groups,
            final CpgMailboxes mailboxes,
            final byte[] commitment) {
        this.context = context;
        this.groups = groups;
        this.mailboxes = mailboxes;
        this.commitment = commitment == null ? null : Arena.ofAuto().allocateFrom(ValueLayout.JAVA_BYTE, commitment);
        checkTimer = context.timers().create(this::runChecks);
        announceTimer = context.timers().create(this::announceAll);
    }

    /** Called after a client's join has been sent. */
    void announce(final CpgConnection connection) {
        if (isResident(connection)) {
            mailboxes.sendCommitment(connection, commitment);
        }
    }

    private boolean isResident(final CpgConnection connection) {
        return commitment != null
                && connection.isMailbox
                && connection.canSend()
                && connection.client.isInEngineProcess();
    }

    /** Repeats the announcements, after the synchronisation if one is running. */
    void announceAll() {
        groups.all()
                .flatMap(group -> Arrays.stream(group.connections))
                .filter(this::isResident)
                .forEach(connection -> {
                    if (context.synchronising()) {
                        announceTimer.start(SYNC_RETRY_NS);
                    } else {
                        announce(connection);
                    }
                });
    }

    /** Called when the connection of a member has ended without a leave. */
    void onLost(final CpgConnection connection) {
        if (connection.isMailbox) {
            add(connection.group, connection.incarnation, connection.client.exitCheck());
        }
    }

    void onExitNotice(final byte[] hash) {
        groups.commitments.forEach((member, announced) -> {
            if (Arrays.equals(announced, hash)) {
                add(member.group(), member.incarnation(), () -> true);
            }
        });
    }

    private void add(final CpgGroup group, final long incarnation, final BooleanSupplier hasExited) {
        if (checks.size() < CpgExecMessages.LOCAL_MEMBERS_MAX) {
            checks.add(new Check(group, incarnation, hasExited, context.timers().nowNs(), FIRST_INTERVAL_NS));
            checkTimer.start(0);
        }
    }

    private void runChecks() {
        if (context.synchronising()) {
            checkTimer.start(SYNC_RETRY_NS);
            return;
        }
        final long nowNs = context.timers().nowNs();
        final long maxIntervalNs =
                TimeUnit.MILLISECONDS.toNanos(context.control().tokenTimeoutMs());
        for (int i = 0; i < CHECKS_PER_CYCLE && !checks.isEmpty() && checks.element().dueNs - nowNs <= 0; i++) {
            final Check check = checks.remove();
            final boolean isReported =
                    check.hasExited.getAsBoolean() && mailboxes.sendExit(check.group, check.incarnation);
            if (!isReported && check.intervalNs <= maxIntervalNs) {
                checks.add(new Check(
                        check.group,
                        check.incarnation,
                        check.hasExited,
                        nowNs + check.intervalNs,
                        2 * check.intervalNs));
            }
        }
        if (!checks.isEmpty()) {
            checkTimer.start(Math.max(0, checks.element().dueNs - nowNs));
        }
    }
}
