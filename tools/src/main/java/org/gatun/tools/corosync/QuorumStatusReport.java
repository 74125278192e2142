package org.gatun.tools.corosync;

import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.gatun.client.CsException;
import org.gatun.client.VoteQuorumInfo;
import org.gatun.client.VoteQuorumInfo.Flag;
import org.gatun.engine.config.parser.VisibleText;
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
    record Style(
            Order order, boolean isHexadecimal, boolean isParsable, boolean isJson, boolean isNumeric, boolean isAll) {}

    @SuppressWarnings("ArrayRecordComponent") // Never compared or modified.
    private record Member(
            int nodeId, VoteQuorumInfo info, List<InetAddress> addresses, String name, byte[] extraInfo) {}

    private static final String DEVICE_NAME_INDENT = " ".repeat(11);

    private final QuorumToolConnections source;
    private final QuorumToolConnections.State state;
    private final ToolOutput output;
    private final Style style;
    private final int localNodeId;
    private final List<Member> members = new ArrayList<>();
    private final VoteQuorumInfo local;

    QuorumStatusReport(
            final QuorumToolConnections source,
            final QuorumToolConnections.State state,
            final ToolOutput output,
            final Style style)
            throws CsException {
        this.source = source;
        this.output = output;
        this.style = style;
        this.state = state;
        localNodeId = source.localNodeId();
        local = source.votes() == null ? null : source.votes().info(0);
        final Map<Integer, Optional<String>> names = LinkStatus.nodeNames(source.cmap());
        for (final int nodeId : state.members()) {
            members.add(member(nodeId, names.getOrDefault(nodeId, Optional.empty())));
        }
        members.sort(
                switch (style.order()) {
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

    private Member member(final int nodeId, final Optional<String> listedName) throws CsException {
        List<InetAddress> addresses;
        try {
            addresses = source.cfg().nodeAddresses(nodeId);
        } catch (final CsException e) {
            if (e.error() != CsError.NOT_EXIST) {
                throw e;
            }
            addresses = List.of();
        }
        final String name = listedName.isPresent() && !style.isNumeric() ? listedName.get() : name(addresses);
        final VoteQuorumInfo info = local == null ? null : source.votes().info(nodeId);
        final boolean hasExtraInfo =
                info != null && info.has(Flag.QDEVICE_REGISTERED) && info.has(Flag.QDEVICE_HAS_EXTRA_INFO);
        return new Member(
                nodeId, info, addresses, name, hasExtraInfo ? source.votes().qdeviceExtraInfo(nodeId) : null);
    }

    private String name(final List<InetAddress> addresses) {
        final List<InetAddress> shown = style.isAll() || addresses.isEmpty() ? addresses : addresses.subList(0, 1);
        return shown.stream()
                .map(a -> style.isNumeric() ? a.getHostAddress() : a.getCanonicalHostName())
                .collect(Collectors.joining(", "));
    }

    void printStatus() {
        if (style.isJson()) {
            output.line(json());
            return;
        }
        output.line("Quorum information").line("------------------");
        label("Date:", Clock.ctime(Instant.now().getEpochSecond()));
        label("Quorum provider:", source.providerOr("Not configured"));
        label("Nodes:", String.valueOf(members.size()));
        label("Node ID:", id(localNodeId));
        label(
                "Ring ID:",
                local == null
                        ? Long.toHexString(state.ringId().sequence())
                        : state.ringId().toString());
        label("Quorate:", state.isQuorate() ? "Yes" : "No");
        if (local != null) {
            printVotes();
        }
        printMembers();
    }

    private void label(final String label, final String value) {
        output.line("%-18s%s".formatted(label, value));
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
            output.line(column(id(member.nodeId()))
                    + (local == null
                            ? ""
                            : column(ToolOutput.unsigned(member.info().votes())))
                    + (hasDeviceColumn ? column(device(member.info())) : "")
                    + VisibleText.of(member.name())
                    + extraInfo(member)
                    + (member.nodeId() == localNodeId ? " (local)" : ""));
        }
        if (hasDevice) {
            final boolean isCast = local.has(Flag.QDEVICE_CAST_VOTE);
            output.line(column(id(0))
                    + column(isCast ? ToolOutput.unsigned(local.qdeviceVotes()) : "0")
                    + DEVICE_NAME_INDENT
                    + local.qdeviceName()
                    + (isCast ? "" : " (votes " + ToolOutput.unsigned(local.qdeviceVotes()) + ")"));
        }
    }

    private static String extraInfo(final Member member) {
        return member.extraInfo() == null ? "" : " [" + describe(member.extraInfo()) + ']';
    }

    /** Returns a device's extra information as text if it is a printable C string, and otherwise in hexadecimal. */
    static String describe(final byte[] extraInfo) {
        final String text = new String(extraInfo, StandardCharsets.ISO_8859_1);
        if (text.matches("[ -~]*\0")) {
            return text.substring(0, text.length() - 1);
        }
        return text.isEmpty()
                ? "<unset>"
                : extraInfo.length + " bytes: "
                        + HexFormat.of().withUpperCase().withSuffix(" ").formatHex(extraInfo);
    }

    private static String column(final String text) {
        return "%10s ".formatted(text);
    }

    private static String device(final VoteQuorumInfo info) {
        if (!info.has(Flag.QDEVICE_REGISTERED)) {
            return "NR";
        }
        return (info.has(Flag.QDEVICE_ALIVE) ? "A" : "NA")
                + (info.has(Flag.QDEVICE_CAST_VOTE) ? ",V" : ",NV")
                + (info.has(Flag.QDEVICE_MASTER_WINS) ? ",MW" : ",NMW");
    }

    private String id(final int nodeId) {
        return style.isHexadecimal() ? "0x" + HexFormat.of().toHexDigits(nodeId) : ToolOutput.unsigned(nodeId);
    }

    private Json json() {
        final Json json = new Json()
                .put("provider", source.providerOr(""))
                .put("localNodeId", localNodeId)
                .put("ringId", state.ringId())
                .put("quorate", state.isQuorate());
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
