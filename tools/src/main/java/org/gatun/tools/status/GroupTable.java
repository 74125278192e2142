package org.gatun.tools.status;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.gatun.tools.observe.ProcessGroup;
import org.gatun.tools.text.TerminalText;

/**
 * Renders the process groups with their rates and members, for {@code gatun status} and {@code gatun top}. Stateless.
 */
public final class GroupTable {
    private GroupTable() {}

    /** Returns a heading and one row for each group, which fit a number of columns. */
    public static List<ScreenRow> of(final List<ProcessGroup> groups, final int width) {
        final int longest =
                groups.stream().mapToInt(group -> group.name().length()).reduce(0, Math::max);
        final int nameWidth = Math.max("GROUP".length(), Math.min(longest, width / 3));
        final String format = "%-" + nameWidth + "s  %7s  %7s  %7s  %s";
        final List<ScreenRow> rows = new ArrayList<>();
        rows.add(ScreenRow.heading(format, "GROUP", "MSG/s", "BYTES/s", "MEMBERS", "NODE:PROCESS"));
        for (final ProcessGroup group : groups) {
            final String text = format.formatted(
                    TerminalText.cut(group.name(), nameWidth),
                    group.rate()
                            .map(rate -> TerminalText.number((double) rate.messagesPerSecond()))
                            .orElse(NodeTable.UNKNOWN),
                    group.rate()
                            .map(rate -> TerminalText.number((double) rate.bytesPerSecond()))
                            .orElse(NodeTable.UNKNOWN),
                    group.members().size(),
                    group.members().stream()
                            .map(member -> Integer.toUnsignedString(member.nodeId())
                                    + ':'
                                    + ProcessGroup.pid(member)
                                            .map(Integer::toUnsignedString)
                                            .orElse("mailbox"))
                            .collect(Collectors.joining(" ")));
            rows.add(ScreenRow.plain("%s", TerminalText.fit(text, width)));
        }
        return rows;
    }
}
