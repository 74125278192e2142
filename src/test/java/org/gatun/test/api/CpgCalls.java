package org.gatun.test.api;

import java.io.ByteArrayOutputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.gatun.client.Cpg;
import org.gatun.client.CpgClaim;
import org.gatun.client.CpgIterationEntry;
import org.gatun.client.CpgListener;
import org.gatun.client.CpgMember;
import org.gatun.client.CsException;
import org.gatun.client.ServiceClient;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.ipc.message.CpgMessages;
import org.gatun.ipc.message.MailboxMessages;

/** The API driver's commands for libcpg. */
final class CpgCalls extends ApiDriverLibrary<Cpg> {
    private static final int FLOOD_MAX = 5000;
    private static final int DRAIN_STEPS = 1000;
    private static final int STEP_MS = 20;

    private final Map<String, byte[]> groups = new HashMap<>();
    private boolean isFlooded;
    private int awaited;

    CpgCalls() {
        calls.put("cpg_initialize", command -> open(command, /* reportsRings= */ false, /* initialRing= */ false));
        calls.put("cpg_model_initialize", command -> open(command, /* reportsRings= */ true, command.number(3) != 0));
        calls.put("cpg_finalize", this::close);
        calls.put(
                "cpg_fd_get", command -> printResult(descriptor(handle(command).fd())));
        calls.put(
                "cpg_connected",
                command -> printResult("connected=" + (handle(command).isConnected() ? 1 : 0)));
        calls.put("cpg_hurry", command -> {
            handle(command).shortenTimeout(2000);
            printResult(CsError.OK);
        });
        // Only Gatun has datagrams. Either engine must answer the request, and the client must refuse this one itself.
        calls.put("cpg_oversized_datagram", command -> {
            final CsError enabled = handle(command).enableDatagrams();
            final int length = CpgMessages.DATAGRAM_MAX + 1;
            final CsError sent = handle(command).sendDatagram(2, MemorySegment.ofArray(new byte[length]), 0, length);
            final boolean isRefused = sent == (enabled == CsError.OK ? CsError.TOO_BIG : enabled);
            printResult("refused=" + isRefused);
        });
        // The connection is a member already. Gatun must refuse for that reason, and the client for C corosync.
        calls.put("cpg_refused_mailbox", command -> {
            final Cpg cpg = handle(command);
            final List<CsError> expected = cpg.enableDatagrams() == CsError.OK
                    ? List.of(CsError.EXIST, CsError.TOO_BIG)
                    : List.of(CsError.NOT_SUPPORTED, CsError.NOT_SUPPORTED);
            final List<CsError> actual = List.of(
                    cpg.joinAsMailbox("mail", new byte[MailboxMessages.SECRET_LENGTH]),
                    cpg.sendToMailbox(2, 1, new byte[MailboxMessages.DATA_MAX + 1]));
            printResult(actual.equals(expected) ? "refused" : actual + " instead of " + expected);
        });
        calls.put("cpg_hang_up_fd", command -> {
            final ServiceClient client = handle(command);
            printResult("needed=" + (client.hangUpFd() >= 0));
        });
        calls.put("cpg_max_atomic_msgsize_get", command -> printResult("size=" + Cpg.atomicMessageMax()));
        calls.put("cpg_dispatch", command -> dispatch(handle(command)::dispatch, command.integer(2)));
        calls.put("cpg_wait", command -> await(handle(command)::dispatch, command.integer(2)));
        calls.put("cpg_join", this::join);
        calls.put("cpg_leave", command -> printResult(handle(command).leave()));
        calls.put("cpg_mcast_joined", this::multicast);
        calls.put("cpg_flood", this::flood);
        calls.put(
                "cpg_membership_get",
                command -> printResult(
                        "members=" + members(handle(command).membership(command.bytes(2)), /* withReasons= */ false)));
        calls.put(
                "cpg_local_get",
                command -> printResult(
                        "node=" + Integer.toUnsignedString(handle(command).localNodeId())));
        calls.put("cpg_iterate", this::iterate);
    }

    /** Prints every callback. */
    private final class Listener implements CpgListener {
        private final String name;
        private final boolean reportsRings;

        Listener(final String name, final boolean reportsRings) {
            this.name = name;
            this.reportsRings = reportsRings;
        }

        private String group() {
            return words(groups.getOrDefault(name, new byte[0]));
        }

        @Override
        public void deliver(
                final int nodeId, final int pid, final MemorySegment message, final long offset, final int length) {
            if (isFlooded) {
                awaited--;
                return;
            }
            final byte[] bytes = new byte[length];
            MemorySegment.copy(message, ValueLayout.JAVA_BYTE, offset, bytes, 0, length);
            event(
                    name,
                    "deliver group=" + group() + " from=" + Integer.toUnsignedString(nodeId) + "/" + pid
                            + " message="
                            + words(bytes));
        }

        @Override
        public void configurationChange(
                final List<CpgMember> members, final List<CpgMember> left, final List<CpgMember> joined) {
            event(
                    name,
                    "change group=" + group() + " members=" + members(members, /* withReasons= */ true) + " left="
                            + members(left, /* withReasons= */ true) + " joined="
                            + members(joined, /* withReasons= */ true));
        }

        @Override
        public void totemConfigurationChange(final int ringNodeId, final long ringSequence, final int[] nodeIds) {
            if (reportsRings) {
                event(
                        name,
                        "ring=" + Integer.toUnsignedString(ringNodeId) + "."
                                + Long.toUnsignedString(ringSequence) + " members="
                                + list(nodeIds));
            }
        }
    }

    private static String members(final List<CpgMember> members, final boolean withReasons) {
        return members.stream()
                .map(member -> Integer.toUnsignedString(member.nodeId()) + "/" + member.pid()
                        + (withReasons ? "/" + member.reason().number() : ""))
                .collect(Collectors.joining(","));
    }

    private void open(final ApiDriverCommand command, final boolean reportsRings, final boolean initialRing)
            throws CsException {
        opened(
                command,
                Cpg.open(IpcEndpoint.abstractNames(), new Listener(command.text(1), reportsRings), initialRing));
        printResult(CsError.OK);
    }

    private void join(final ApiDriverCommand command) throws CsException {
        final CsError error = handle(command).join(command.bytes(2));
        if (error == CsError.OK) {
            groups.put(command.text(1), command.bytes(2));
        }
        printResult(error);
    }

    private void multicast(final ApiDriverCommand command) throws CsException {
        final Cpg cpg = handle(command);
        final ByteArrayOutputStream pieces = new ByteArrayOutputStream();
        for (int i = 3; i < command.count(); i++) {
            pieces.writeBytes(command.bytes(i));
        }
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment message = arena.allocate(Math.max(1, pieces.size()), 8);
            MemorySegment.copy(pieces.toByteArray(), 0, message, ValueLayout.JAVA_BYTE, 0, pieces.size());
            printResult(
                    command.integer(2) == CpgMessages.GUARANTEE_SAFE
                            ? cpg.multicastSafe(message, 0, pieces.size())
                            : cpg.multicast(message, 0, pieces.size()));
        }
    }

    private void flood(final ApiDriverCommand command) throws CsException {
        final Cpg cpg = handle(command);
        isFlooded = true;
        awaited = 0;
        CsError error = CsError.OK;
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment message = arena.allocate(command.number(2), 8);
            for (int i = 0; i < FLOOD_MAX && error == CsError.OK; i++) {
                // Claims are subject to the same flow control as the C library's multicasts.
                error = i % 2 == 0 ? cpg.multicast(message, 0, (int) message.byteSize()) : claimAndCommit(cpg, message);
                awaited += error == CsError.OK ? 1 : 0;
            }
        }
        for (int i = 0; i < DRAIN_STEPS && awaited > 0; i++) {
            if (cpg.poll(Integer.MAX_VALUE) == 0) {
                cpg.dispatch(Integer.MAX_VALUE, STEP_MS);
            }
        }
        isFlooded = false;
        System.out.println(error.code() + " missing=" + awaited);
    }

    private static CsError claimAndCommit(final Cpg cpg, final MemorySegment message) {
        final CpgClaim claim = new CpgClaim();
        final CsError error = cpg.tryClaim((int) message.byteSize(), claim);
        if (error != CsError.OK) {
            return error;
        }
        MemorySegment.copy(message, 0, claim.segment(), claim.offset(), message.byteSize());
        return claim.commit();
    }

    private void iterate(final ApiDriverCommand command) throws CsException {
        final Cpg cpg = handle(command);
        final List<CpgIterationEntry> found = switch (command.integer(2)) {
            case 1 -> cpg.groups();
            case 2 -> cpg.processes(command.text(3).getBytes(StandardCharsets.UTF_8));
            default -> cpg.processes();
        };
        printResult(CsError.OK);
        found.forEach(process -> System.out.println("  group=" + words(process.group()) + " member="
                + Integer.toUnsignedString(process.nodeId()) + "/" + process.pid()));
    }

    @Override
    void reset() {
        super.reset();
        groups.clear();
    }
}
