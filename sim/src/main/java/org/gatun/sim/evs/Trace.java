package org.gatun.sim.evs;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The events that the ring processes and CPG clients of one run observed: a {@link ProcessTrace} for each, and the
 * configurations and groups that they refer to, densely numbered. Can be reused for many runs with {@link #clear}. Not
 * thread-safe.
 */
public final class Trace {
    /** No configuration, as at the start of an incarnation. */
    static final int NONE = -1;

    private static final Pattern EVENT_POSITION = Pattern.compile("p=(\\S+) inc=(\\d+) i=(\\d+) ev=");

    private final Map<Long, ProcessTrace> processes = new TreeMap<>();
    private final List<ConfigurationId> configurations = new ArrayList<>();
    private final List<Integer> regularOf = new ArrayList<>();
    private final Map<ConfigurationId, Integer> numbers = new HashMap<>();
    private final List<String> groups = new ArrayList<>();
    private IntPredicate corosyncNodes = node -> false;

    /** Returns the trace of a node's ring process, creating it if necessary. */
    public ProcessTrace process(final int nodeId) {
        return process(MemberIds.id(nodeId, 0));
    }

    /** Returns the trace of a client, creating it if necessary. A client is in at most one group at a time. */
    public ProcessTrace client(final int nodeId, final int pid) {
        return process(MemberIds.id(nodeId, pid));
    }

    /**
     * Declares which nodes run C corosync; by default none does. Only what such a node sends may be missed by a node
     * that joins it, see {@link PermittedMessageLoss}. It may also report the end of a process that it never announced.
     */
    void setCorosyncNodes(final IntPredicate nodes) {
        corosyncNodes = nodes;
    }

    /** Returns whether a node is known to run C corosync. */
    boolean isCorosync(final int nodeId) {
        return corosyncNodes.test(nodeId);
    }

    /** Returns the number of a group, assigning one on first use. */
    public int group(final String name) {
        final int known = groups.indexOf(name);
        if (known >= 0) {
            return known;
        }
        groups.add(name);
        return groups.size() - 1;
    }

    String groupName(final int number) {
        return groups.get(number);
    }

    ProcessTrace[] ringProcesses() {
        return processes.values().stream()
                .filter(process -> MemberIds.pid(process.id()) == 0)
                .toArray(ProcessTrace[]::new);
    }

    ProcessTrace[] clients() {
        return processes.values().stream()
                .filter(process -> MemberIds.pid(process.id()) != 0)
                .toArray(ProcessTrace[]::new);
    }

    ProcessTrace process(final long id) {
        return processes.computeIfAbsent(id, key -> new ProcessTrace(this, key));
    }

    /** Returns a small, stable number for a ring, for use in message ids. */
    public int ringNumber(final int rep, final long seq) {
        return number(ConfigurationId.regular(rep, seq));
    }

    /** Returns all processes in ascending id order. */
    public Collection<ProcessTrace> processes() {
        return Collections.unmodifiableCollection(processes.values());
    }

    /** Returns the event that a line of a counterexample refers to, or {@code null} if it is not in this trace. */
    public EventRef event(final String line) {
        final Matcher position = EVENT_POSITION.matcher(line);
        final ProcessTrace process = position.find() ? processes.get(EventText.parseProcess(position.group(1))) : null;
        for (int event = 0; process != null && event < process.size(); event++) {
            if (process.incarnation(event) == Integer.parseInt(position.group(2))
                    && process.index(event) == Integer.parseInt(position.group(3))) {
                return new EventRef(process, event);
            }
        }
        return null;
    }

    /** Removes all events for the next run, keeping the processes and their buffers. */
    public void clear() {
        processes.values().forEach(ProcessTrace::clear);
        configurations.clear();
        regularOf.clear();
        numbers.clear();
        groups.clear();
        corosyncNodes = node -> false;
    }

    int number(final ConfigurationId id) {
        final Integer known = numbers.get(id);
        if (known != null) {
            return known;
        }
        final int before = id.transitional() ? number(id.regularOf()) : NONE;
        final int number = configurations.size();
        configurations.add(id);
        regularOf.add(before == NONE ? number : before);
        numbers.put(id, number);
        return number;
    }

    int configurationCount() {
        return configurations.size();
    }

    ConfigurationId configuration(final int number) {
        return configurations.get(number);
    }

    boolean isTransitional(final int number) {
        return regularOf.get(number) != number;
    }

    /** Returns the configuration itself if it is regular, otherwise the preceding regular one. */
    int regularOf(final int number) {
        return regularOf.get(number);
    }

    int eventCount() {
        int count = 0;
        for (final ProcessTrace process : processes.values()) {
            count += process.size();
        }
        return count;
    }
}
