package org.gatun.tools.observe;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.gatun.client.CmapValue;
import org.gatun.engine.service.MemberReport;
import org.gatun.engine.transport.LinkReport;

/**
 * The knet links between all nodes, as each member reports its own. Those of C corosync members, of missing nodes and of
 * members that did not reply are unknown, except for the local node's. Immutable.
 */
public final class LinkMatrix {
    /** A link from one node to another. */
    public record Entry(int from, LinkReport link) {}

    private final Map<Integer, Map<Integer, List<LinkReport>>> rows = new TreeMap<>(Integer::compareUnsigned);
    private final List<Integer> numbers;
    private final List<Integer> unknown;

    /** Creates the matrix of a snapshot. */
    public LinkMatrix(final EngineState state) {
        this(state, state);
    }

    /** Creates the matrix of a snapshot. If the local engine does not measure loss, it is that since {@code before}. */
    public LinkMatrix(final EngineState before, final EngineState state) {
        final Set<Integer> nodes = state.nodes().keySet();
        for (final int member : state.members()) {
            final CmapValue report = state.statistics().get(MemberReport.LINKS.key(member));
            if (report != null) {
                addRow(member, LinkReport.parseAll(report.toString()).stream(), nodes);
            }
        }
        if (entries(state.localNodeId()).allMatch(entry -> entry.link().lossPercent() == LinkReport.NONE)) {
            addRow(
                    state.localNodeId(),
                    nodes.stream().flatMap(id -> state.peerLinks(id).stream()).map(link -> link.reportSince(before)),
                    nodes);
        }
        numbers = entries()
                .map(entry -> entry.link().number())
                .distinct()
                .sorted()
                .toList();
        unknown = state.members().stream()
                .filter(id -> !numbers.isEmpty() && !rows.containsKey(id))
                .toList();
    }

    private void addRow(final int from, final Stream<LinkReport> links, final Set<Integer> nodes) {
        rows.put(
                from,
                links.filter(link -> link.nodeId() != from && nodes.contains(link.nodeId()))
                        .collect(Collectors.groupingBy(LinkReport::nodeId, TreeMap::new, Collectors.toList())));
    }

    /** Returns the numbers of the links, in ascending order. It is empty unless the transport is knet. */
    public List<Integer> numbers() {
        return numbers;
    }

    /** Returns the members whose links are unknown. */
    public List<Integer> unknown() {
        return unknown;
    }

    /** Returns the known links from one node to another. */
    public List<LinkReport> links(final int from, final int to) {
        return rows.getOrDefault(from, Map.of()).getOrDefault(to, List.of());
    }

    /** Returns one link from one node to another, or empty if it is unknown. */
    public Optional<LinkReport> link(final int from, final int to, final int number) {
        return links(from, to).stream().filter(link -> link.number() == number).findFirst();
    }

    /** Returns the known links of a node. */
    public Stream<Entry> entries(final int from) {
        return rows.getOrDefault(from, Map.of()).values().stream()
                .flatMap(List::stream)
                .map(link -> new Entry(from, link));
    }

    /** Returns all known links. Most appear twice, once for each end. */
    public Stream<Entry> entries() {
        return rows.keySet().stream().flatMap(this::entries);
    }
}
