package org.gatun.sim.evs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/**
 * The events that the ring processes and CPG clients of one run observed: a {@link ProcessTrace} for each, and the
 * configurations that they refer to, densely numbered. Not thread-safe.
 */
public final class Trace {
    private final Map<ProcessId, ProcessTrace> processes =
            new TreeMap<>(Comparator.comparingInt(ProcessId::pid).thenComparing(Comparator.naturalOrder()));
    private final List<ConfigurationId> configurations = new ArrayList<>();
    private final Map<ConfigurationId, Integer> numbers = new HashMap<>();
    private final Map<Message.Id, Message.Id> messageIds = new HashMap<>();
    private IntPredicate corosyncNodes = node -> false;
    private long time;

    /** Returns the trace of a node's ring process, creating it if necessary. */
    public ProcessTrace process(final int nodeId) {
        return process(ProcessId.ofNode(nodeId));
    }

    /** Returns the trace of a process, creating it if necessary. A client is in at most one group at a time. */
    public ProcessTrace process(final ProcessId id) {
        return processes.computeIfAbsent(id, _ -> new ProcessTrace(this, id));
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

    /** Returns all processes ordered by pid, then by node id. */
    public Collection<ProcessTrace> processes() {
        return Collections.unmodifiableCollection(processes.values());
    }

    /** Discards all events so far, after which the traces cannot be checked. */
    public void discardEvents() {
        processes.values().forEach(process -> process.events.clear());
        messageIds.clear();
    }

    /** Appends the events to text files, one per process and with one event per line. Creates the directory. */
    public void appendTo(final Path directory) throws IOException {
        Files.createDirectories(directory);
        for (final ProcessTrace process : processes()) {
            Files.write(
                    directory.resolve(process.id + ".trace"),
                    process.events.stream().map(TraceEvent::line).toList(),
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        }
    }

    /** Returns the number of a configuration. That of a transitional one is above that of its old ring. */
    int number(final ConfigurationId id) {
        if (id.transitional()) {
            number(ConfigurationId.regular(id.oldRing()));
        }
        return numbers.computeIfAbsent(id, _ -> {
            configurations.add(id);
            return configurations.size() - 1;
        });
    }

    /** Returns the instance of an id that all events share, which keeps long traces small. */
    ConfigurationId intern(final ConfigurationId id) {
        return configurations.get(number(id));
    }

    /** Returns the next value for {@link TraceEvent#time}. */
    long tick() {
        return ++time;
    }

    Message.Id intern(final Message.Id id) {
        return messageIds.computeIfAbsent(id, _ -> id);
    }

    /** Returns the configurations by number. */
    List<ConfigurationId> configurations() {
        return configurations;
    }
}
