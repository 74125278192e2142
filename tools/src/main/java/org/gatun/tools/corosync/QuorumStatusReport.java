package org.gatun.tools.corosync;

import java.net.InetAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.gatun.client.CsException;
import org.gatun.client.VoteQuorumInfo;
import org.gatun.client.VoteQuorumInfo.Flag;
import org.gatun.ipc.api.CsError;
import org.gatun.natives.linux.Clock;
import org.gatun.tools.cli.ToolOutput;
import org.gatun.tools.text.Json;

/** A snapshot of the quorum status that prints itself in the format of {@code corosync-quorumtool}. Not thread-safe. */
final class QuorumStatusReport {
    /** The sort order of the member list. */
    enum Order {
        ADDRESS,
        NAME,
        NODE_ID
    }

    /** The options that control how the quorum status is printed. */
    record Style(boolean isHexadecimal, boolean isParsable, boolean isJson, boolean isNumeric, boolean isAll) {}

    private record Member(int nodeId, VoteQuorumInfo info, List<InetAddress> addresses, String name) {}

    private static final int LABEL_WIDTH = 18;
    private static final int COLUMN_WIDTH = 10;
    private static final String DEVICE_NAME_INDENT = " ".repeat(11);

    private final QuorumToolConnections source;
    private final ToolOutput output;
    private final Style style;
    private final int localNodeId;
    private final List<Member> members = new ArrayList<>();
    private final VoteQuorumInfo local;

    QuorumStatusReport(
            final QuorumToolConnections source, final ToolOutput output, final Order order, final Style style)
            throws CsException {
        this.source = source;
        this.output = output;
        this.style = style;
        source.refresh();
        localNodeId = source.localNodeId();
        local = source.votes() == null ? null : source.votes().info(0);
        final Map<Integer, String> names = source.names();
        for (final int nodeId : source.members()) {
            members.add(member(nodeId, names));
        }
        members.sort(
                switch (order) {
                    case ADDRESS ->
                        Comparator.comparing(
                                m -> m.addresses().isEmpty()
                                        ? new byte[0]
                                        : m.addresses().getFirst().getAddress(),
                                Arrays::compareUnsigned);
                    case NAME -> Comparator.comparing(Member::name);
                    case NODE_ID -> (a, b) -> Integer.compareUnsigned(a.nodeId(), b.nodeId());
                });
    }

    private Member member(final int nodeId, final Map<Integer, String> names) throws CsException {
        List<InetAddress> addresses;
        try {
            addresses = source.cfg().nodeAddresses(nodeId);
        } catch (final CsException e) {
            if (e.error() != CsError.NOT_EXIST) {
                throw e;
            }
            addresses = List.of();
        }
        return new Member(
                nodeId,
                source.votes() == null ? null : source.votes().info(nodeId),
                addresses,
                name(names.get(nodeId), addresses));
    }

    private String name(final String listed, final List<InetAddress> addresses) {
        if (listed != null && !style.isNumeric()) {
            return listed;
        }
        final List<InetAddress> shown = style.isAll() || addresses.isEmpty() ? addresses : addresses.subList(0, 1);
        return shown.stream()
                .map(a -> style.isNumeric() ? a.getHostAddress() : a.getCanonicalHostName())
                .collect(Collectors.joining(", "));
    }

    /**
     * Prints the full status.
     *
     * @return true if the partition is quorate
     */
    boolean printStatus() {
        if (style.isJson()) {
            output.line(json());
            return source.isQuorate();
        }
        output.line("Quorum information").line("------------------");
        label("Date:", Clock.ctime(Instant.now().getEpochSecond()));
        label("Quorum provider:", source.hasProvider() ? source.provider() : "Not configured");
        label("Nodes:", String.valueOf(members.size()));
        label("Node ID:", style.isHexadecimal() ? hexadecimal(localNodeId) : ToolOutput.unsigned(localNodeId));
        label(
                "Ring ID:",
                source.votes() == null
                        ? Long.toHexString(source.ringId().sequence())
                        : source.ringId().toString());
        label("Quorate:", source.isQuorate() ? "Yes" : "No");
        if (local != null) {
            printVotes();
        }
        printMembers();
        return source.isQuorate();
    }

    private void label(final String label, final String value) {
        output.line(ToolOutput.left(label, LABEL_WIDTH) + value);
    }

    private void printVotes() {
        output.print("\n").line("Votequorum information").line("----------------------");
        label("Expected votes:", ToolOutput.unsigned(local.expectedVotes()));
        label("Highest expected:", ToolOutput.unsigned(local.highestExpected()));
        label("Total votes:", ToolOutput.unsigned(local.totalVotes()));
        label("Quorum:", ToolOutput.unsigned(local.quorum()) + (local.has(Flag.QUORATE) ? "  " : " Activity blocked"));
        label("Flags:", flags());
    }

    private String flags() {
        return flag(Flag.TWO_NODE, "2Node ")
                + flag(Flag.QUORATE, "Quorate ")
                + flag(Flag.WAIT_FOR_ALL, "WaitForAll ")
                + flag(Flag.LAST_MAN_STANDING, "LastManStanding ")
                + flag(Flag.AUTO_TIE_BREAKER, "AutoTieBreaker ")
                + flag(Flag.ALLOW_DOWNSCALE, "AllowDownscale ")
                + flag(Flag.QDEVICE_REGISTERED, "Qdevice ");
    }

    private String flag(final Flag flag, final String word) {
        return local.has(flag) ? word : "";
    }

    /** Prints the member list, preceded by an empty line. */
    void printMembers() {
        if (style.isJson()) {
            output.line(json());
            return;
        }
        final boolean hasDevice = local != null
                && members.stream().anyMatch(member -> member.info().has(Flag.QDEVICE_REGISTERED));
        final boolean hasDeviceColumn = local != null && (style.isParsable() || hasDevice);
        output.print("\n").line("Membership information").line("----------------------");
        output.line(column("Nodeid") + (local == null ? "" : column("Votes"))
                + (hasDeviceColumn ? column("Qdevice") : "")
                + "Name");
        for (final Member member : members) {
            output.line((style.isHexadecimal()
                            ? hexadecimal(member.nodeId()) + " "
                            : column(ToolOutput.unsigned(member.nodeId())))
                    + (local == null
                            ? ""
                            : column(ToolOutput.unsigned(member.info().votes())))
                    + (hasDeviceColumn ? column(device(member.info())) : "")
                    + member.name()
                    + (member.nodeId() == localNodeId ? " (local)" : ""));
        }
        if (hasDevice) {
            final boolean isCast = local.has(Flag.QDEVICE_CAST_VOTE);
            output.line((style.isHexadecimal() ? hexadecimal(0) + " " : column("0"))
                    + column(isCast ? ToolOutput.unsigned(local.qdeviceVotes()) : "0")
                    + DEVICE_NAME_INDENT
                    + local.qdeviceName()
                    + (isCast ? "" : " (votes " + ToolOutput.unsigned(local.qdeviceVotes()) + ")"));
        }
    }

    private static String column(final String text) {
        return ToolOutput.right(text, COLUMN_WIDTH) + " ";
    }

    private static String device(final VoteQuorumInfo info) {
        if (!info.has(Flag.QDEVICE_REGISTERED)) {
            return "NR";
        }
        return (info.has(Flag.QDEVICE_ALIVE) ? "A" : "NA")
                + (info.has(Flag.QDEVICE_CAST_VOTE) ? ",V" : ",NV")
                + (info.has(Flag.QDEVICE_MASTER_WINS) ? ",MW" : ",NMW");
    }

    private static String hexadecimal(final int nodeId) {
        final String digits = Integer.toHexString(nodeId);
        return "0x" + "0".repeat(8 - digits.length()) + digits;
    }

    private Json json() {
        final Json json = new Json()
                .put("provider", source.hasProvider() ? source.provider() : "")
                .put("localNodeId", localNodeId)
                .put("ringId", source.ringId())
                .put("quorate", source.isQuorate());
        if (local != null) {
            json.put("expectedVotes", local.expectedVotes())
                    .put("highestExpected", local.highestExpected())
                    .put("totalVotes", local.totalVotes())
                    .put("quorum", local.quorum())
                    .put("flags", Stream.of(Flag.values()).filter(local::has))
                    .put("qdeviceName", local.qdeviceName())
                    .put("qdeviceVotes", local.qdeviceVotes());
        }
        return json.put("members", members.stream().map(this::json));
    }

    private Json json(final Member member) {
        return new Json()
                .put("nodeId", member.nodeId())
                .put("name", member.name())
                .put("local", member.nodeId() == localNodeId)
                .put("votes", Optional.ofNullable(member.info()).map(VoteQuorumInfo::votes));
    }
}
