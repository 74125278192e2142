package org.gatun;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.gatun.client.CpgReason;

/**
 * A group's membership and quorum state from one point in its message order onwards. Immutable.
 *
 * @param members the members in ascending order. All members see the same list, so in a quorate view the first can act
 *     as leader. A leader that is cut off notices only after a timeout, so two can coexist for seconds
 * @param joined the members that joined since the previous view; in this process's first view, only this process
 * @param left the members that left since the previous view. A member that was briefly in another partition is listed
 *     both here and as joined
 * @param reasons why each member joined or left, where known. {@link CpgReason#NODE_UP} means that it came from another
 *     partition, which delivered different messages
 * @param gap what this process may have missed since the previous view; empty unless the engine was down
 * @param isQuorate whether the nodes in the ring at the time of this view have quorum; see {@link ClusterQuorum}. It is
 *     {@code false} until the votes have been counted, which {@link GroupListener#onQuorum} reports
 */
public record View(
        List<Member> members,
        List<Member> joined,
        List<Member> left,
        Map<Member, CpgReason> reasons,
        Optional<Gap> gap,
        boolean isQuorate) {
    /** Creates a view with immutable copies of the member lists. */
    public View {
        members = List.copyOf(members);
        joined = List.copyOf(joined);
        left = List.copyOf(left);
        reasons = Map.copyOf(reasons);
        Objects.requireNonNull(gap);
    }

    /** Creates a quorate view with no reasons and no gap. */
    public View(final List<Member> members, final List<Member> joined, final List<Member> left) {
        this(members, joined, left, Map.of(), Optional.empty(), /* isQuorate= */ true);
    }

    @Override
    public String toString() {
        return "members " + members + ", joined " + joined + ", left " + left
                + gap.map(missed -> ", after " + missed).orElse("") + (isQuorate ? "" : ", not quorate");
    }
}
