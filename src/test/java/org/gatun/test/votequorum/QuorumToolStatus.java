package org.gatun.test.votequorum;

import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.gatun.test.engines.EngineUnderTest;

/**
 * A node's quorum state, parsed from {@code corosync-quorumtool -s}.
 *
 * @param voteCounts "yes" or "no" for quorate, then expected votes, highest expected votes, total votes and quorum
 * @param flags the names of the votequorum flags
 * @param members the node ids, without the quorum device
 */
record QuorumToolStatus(String voteCounts, Set<String> flags, Set<Integer> members) {
    private static final Pattern STATUS = Pattern.compile(
            "(?s).*\\nQuorate:\\s+(Yes|No)\\n.*\\nExpected votes:\\s+(\\d+)"
                    + "\\nHighest expected: (\\d+)\\nTotal votes:\\s+(\\d+)\\nQuorum:\\s+(\\d+) (Activity blocked)?\\s*\\nFlags:[ \\t]*(.*?)\\n(.*)");
    private static final Pattern MEMBER = Pattern.compile("(?m)^\\s+([1-9]\\d*)\\s+\\d+\\s");

    /** Queries a node. Returns an empty Optional if the tool fails or its output is inconsistent. */
    static Optional<QuorumToolStatus> of(final EngineUnderTest engine) {
        // The exit status reflects quorum, so it is ignored.
        final Matcher status =
                STATUS.matcher(engine.run("corosync-quorumtool", "-s").output());
        if (!status.matches()) {
            return Optional.empty();
        }
        final boolean blocked = status.group(6) != null;
        if (blocked == status.group(1).equals("Yes")) {
            return Optional.empty();
        }
        final Set<Integer> members = new TreeSet<>();
        final Matcher member = MEMBER.matcher(status.group(8));
        while (member.find()) {
            members.add(Integer.valueOf(member.group(1)));
        }
        final Set<String> flags = new TreeSet<>(Set.of(status.group(7).strip().split("\\s+")));
        flags.remove("");
        return Optional.of(new QuorumToolStatus(
                (blocked ? "no" : "yes")
                        + ' '
                        + status.group(2)
                        + ' '
                        + status.group(3)
                        + ' '
                        + status.group(4)
                        + ' '
                        + status.group(5),
                flags,
                members));
    }

    boolean isQuorate() {
        return voteCounts.startsWith("yes");
    }

    /** Returns true on a split brain: both views are quorate and have no member in common. */
    boolean contradicts(final QuorumToolStatus other) {
        return isQuorate() && other.isQuorate() && Collections.disjoint(members, other.members);
    }
}
