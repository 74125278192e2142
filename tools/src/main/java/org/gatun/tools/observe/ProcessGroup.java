package org.gatun.tools.observe;

import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.gatun.client.CmapValue;
import org.gatun.client.CpgIterationEntry;
import org.gatun.engine.service.GroupRate;
import org.gatun.ipc.message.MailboxMessages;

/**
 * A process group of the cluster. Immutable.
 *
 * @param rate its traffic, or empty if the local engine is C corosync or has more groups than it can list
 */
public record ProcessGroup(String name, List<CpgIterationEntry> members, Optional<GroupRate> rate) {
    /** Returns the groups of a snapshot, sorted by name. */
    public static List<ProcessGroup> of(final EngineState state) {
        final Map<String, GroupRate> rates = new HashMap<>();
        final CmapValue text = state.statistics().get(GroupRate.KEY);
        if (text != null) {
            GroupRate.parseAll(text.toString()).forEach(rate -> rates.put(rate.hexName(), rate));
        }
        final Map<String, List<CpgIterationEntry>> byHexName = state.processes().stream()
                .collect(Collectors.groupingBy(
                        process -> HexFormat.of().formatHex(process.group()), TreeMap::new, Collectors.toList()));
        return byHexName.entrySet().stream()
                .map(group -> new ProcessGroup(
                        // C clients often include the terminator in the name.
                        group.getValue().getFirst().groupName().replaceFirst("\0$", ""),
                        List.copyOf(group.getValue()),
                        Optional.ofNullable(rates.get(group.getKey()))))
                .toList();
    }

    /** Returns a member's process id, or empty for a mailbox, which joins under a made-up one. */
    public static Optional<Integer> pid(final CpgIterationEntry member) {
        return MailboxMessages.isMailboxPid(member.pid()) ? Optional.empty() : Optional.of(member.pid());
    }
}
