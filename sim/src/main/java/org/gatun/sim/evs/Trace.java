package org.gatun.sim.evs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * The events that the ring processes and CPG clients of one run observed: a {@link ProcessTrace} for each, and the
 * configurations and groups that they refer to, densely numbered. Not thread-safe.
 */
public final class Trace {
    /** No configuration, as at the start of an incarnation. */
    static final int NONE = -1;

    private final Map<Long, ProcessTrace> processes = new TreeMap<>();
    private final List<ConfigurationId> configurations = new ArrayList<>();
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

    ProcessTrace process(final long id) {
        return processes.computeIfAbsent(id, key -> new ProcessTrace(this, key));
    }

    /** Returns all processes in ascending id order. */
    public Collection<ProcessTrace> processes() {
        return Collections.unmodifiableCollection(processes.values());
    }

    /** Appends the events to text files, one per process and with one event per line. Creates the directory. */
    public void appendTo(final Path directory) throws IOException {
        Files.createDirectories(directory);
        for (final ProcessTrace process : processes()) {
            Files.write(
                    directory.resolve(EventText.process(process.id()) + ".trace"),
                    IntStream.range(0, process.size()).mapToObj(process::line).toList(),
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        }
    }

    /** Returns the number of a configuration. That of a transitional one is above that of its old ring. */
    int number(final ConfigurationId id) {
        if (id.transitional()) {
            number(id.regularOf());
        }
        return numbers.computeIfAbsent(id, _ -> {
            configurations.add(id);
            return configurations.size() - 1;
        });
    }

    /** Returns the configurations by number. */
    List<ConfigurationId> configurations() {
        return configurations;
    }
}
