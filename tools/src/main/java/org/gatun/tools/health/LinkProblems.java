package org.gatun.tools.health;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.gatun.engine.transport.LinkReport.State;
import org.gatun.tools.health.ClusterHealth.Problem;
import org.gatun.tools.health.ClusterHealth.Severity;
import org.gatun.tools.observe.EngineState;
import org.gatun.tools.observe.LinkMatrix;
import org.gatun.tools.observe.LinkMatrix.Entry;
import org.gatun.tools.text.TerminalText;

/**
 * Condenses the faulty links of a matrix to one problem for each link number and state, and one for the pairs of nodes that
 * have no link left. A link is faulty if either end reports that. Immutable.
 */
public final class LinkProblems {
    private final EngineState state;
    private final LinkMatrix matrix;
    private final Set<Integer> reachable;
    private final Set<List<Integer>> disconnected;
    private final List<Problem> problems = new ArrayList<>();
    private final Set<Integer> suspects = new HashSet<>();

    public LinkProblems(final EngineState state, final LinkMatrix matrix) {
        this.state = state;
        this.matrix = matrix;
        reachable = matrix.entries()
                .filter(entry -> entry.link().state() != State.DOWN)
                .map(entry -> entry.link().nodeId())
                .collect(Collectors.toSet());
        disconnected = pairs(entry -> isDisconnected(entry)
                && matrix.links(entry.from(), entry.link().nodeId()).size() > 1);
        add(
                "link-down",
                "all links are DOWN between " + describe(disconnected) + ends(matrix.numbers(), disconnected),
                disconnected);
        addSuspects(disconnected);
        matrix.numbers().forEach(number -> check(number, State.DOWN, "link-down", ""));
        matrix.numbers()
                .forEach(number -> check(
                        number,
                        State.DEGRADED,
                        "link-degraded",
                        direction(number) + ". Repair it, or move other traffic off it"));
    }

    /** Names the senders and receivers between which a link loses long packets, if it does. */
    private String direction(final int number) {
        final List<Entry> lossy = matrix.entries()
                .filter(entry -> entry.link().number() == number && entry.link().lostBytes() > 0)
                .toList();
        return lossy.isEmpty()
                ? ""
                : ": it loses packets of " + lossy.getFirst().link().lostBytes() + " bytes from "
                        + state.labels(
                                lossy.stream().map(Entry::from).distinct().toList()) + " to "
                        + state.labels(lossy.stream()
                                .map(entry -> entry.link().nodeId())
                                .distinct()
                                .toList());
    }

    List<Problem> problems() {
        return List.copyOf(problems);
    }

    /**
     * Returns the nodes that best explain the faults. A node with a dead port is one, and its peers are not. A dead switch
     * makes no node a suspect.
     */
    public Set<Integer> suspects() {
        return Set.copyOf(suspects);
    }

    private void check(final int number, final State condition, final String id, final String remedy) {
        final Set<List<Integer>> pairs =
                pairs(entry -> entry.link().number() == number && entry.link().state() == condition);
        final boolean isEverywhere = sharedNode(pairs).isEmpty()
                && pairs.containsAll(pairs(entry -> entry.link().number() == number));
        final String start = "link " + number + " is " + condition + " between ";
        pairs.removeAll(disconnected);
        final String ends = condition == State.DOWN ? ends(List.of(number), pairs) : "";
        if (isEverywhere && nodes(pairs).containsAll(state.members())) {
            final String members = matrix.unknown().size() > 1
                    ? "all members whose links are known"
                    : "all " + state.members().size() + " members";
            final boolean isConnected =
                    condition == State.DOWN && pairs(this::isDisconnected).isEmpty();
            add(
                    id,
                    start + members + (isConnected ? ", but another link still connects them" : "")
                            + ". Check its switch" + ends,
                    pairs);
        } else {
            add(id, start + describe(pairs) + remedy + ends, pairs);
            addSuspects(pairs);
        }
    }

    /** Returns a sentence with the addresses of dead links. The likely culprit and the local node come first. */
    private String ends(final List<Integer> numbers, final Set<List<Integer>> pairs) {
        final List<String> ends = nodes(pairs).stream()
                .sorted(Comparator.comparing(
                        id -> id != state.localNodeId() && !sharedNode(pairs).equals(Optional.of(id))))
                .flatMap(id -> numbers.stream()
                        .flatMap(number -> state.linkEnd(id, number).stream())
                        .reduce((one, other) -> one + " and " + other)
                        .map(own -> state.label(id) + " has " + own)
                        .stream())
                .toList();
        return ends.isEmpty() ? "" : ". Addresses: " + TerminalText.someOf(ends);
    }

    private void add(final String id, final String text, final Set<List<Integer>> pairs) {
        if (!pairs.isEmpty()) {
            problems.add(new Problem(Severity.WARNING, id, text, nodes(pairs)));
        }
    }

    /** Repeatedly picks the nodes that are in most of the pairs not yet explained. */
    private void addSuspects(final Set<List<Integer>> pairs) {
        final List<List<Integer>> rest = new ArrayList<>(pairs);
        while (!rest.isEmpty()) {
            final Map<Integer, Integer> counts = new TreeMap<>();
            rest.forEach(pair -> pair.forEach(id -> counts.merge(id, 1, Integer::sum)));
            final int most = Collections.max(counts.values());
            counts.values().removeIf(count -> count < most);
            suspects.addAll(counts.keySet());
            rest.removeIf(pair -> pair.stream().anyMatch(counts::containsKey));
        }
    }

    private Set<List<Integer>> pairs(final Predicate<Entry> condition) {
        return matrix.entries()
                .filter(condition.and(this::isRelevant))
                .map(entry ->
                        Stream.of(entry.from(), entry.link().nodeId()).sorted().toList())
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /** A missing node explains its own links, unless some members reach it and this one does not. */
    private boolean isRelevant(final Entry entry) {
        final int to = entry.link().nodeId();
        return state.members().contains(to) || (reachable.contains(to) && isDisconnected(entry));
    }

    private boolean isDisconnected(final Entry entry) {
        return matrix.links(entry.from(), entry.link().nodeId()).stream().allMatch(link -> link.state() == State.DOWN);
    }

    private static List<Integer> nodes(final Set<List<Integer>> pairs) {
        return pairs.stream().flatMap(List::stream).distinct().sorted().toList();
    }

    private static Optional<Integer> sharedNode(final Set<List<Integer>> pairs) {
        return nodes(pairs).stream()
                .filter(id -> pairs.stream().allMatch(pair -> pair.contains(id)))
                .findFirst();
    }

    /** Names the node that all pairs share, as after the failure of its port, or else some pairs. */
    private String describe(final Set<List<Integer>> pairs) {
        final Optional<Integer> shared = sharedNode(pairs);
        if (shared.isPresent()) {
            final List<String> others = nodes(pairs).stream()
                    .filter(id -> !id.equals(shared.get()))
                    .map(state::label)
                    .toList();
            return state.label(shared.get()) + " and " + TerminalText.someOf(others);
        }
        final Map<Integer, String> labels = nodes(pairs).stream().collect(Collectors.toMap(id -> id, state::label));
        return TerminalText.someOf(pairs.stream()
                .map(pair -> labels.get(pair.getFirst()) + " and " + labels.get(pair.getLast()))
                .toList());
    }
}
