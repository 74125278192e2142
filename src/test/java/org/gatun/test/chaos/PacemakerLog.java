package org.gatun.test.chaos;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Follows pacemaker's detail log on one node. That is cheaper than its tools, and misses no short state. Not thread-safe. */
final class PacemakerLog {
    /** The name of the resource that runs on every node. */
    static final String RESOURCE = "service";

    private static final Pattern STATE = Pattern.compile("State transition \\w+ -> (\\w+)");
    private static final Pattern OPERATION =
            Pattern.compile("Result of (start|stop) operation for " + RESOURCE + " on \\S+ ok");
    private static final Pattern SCHEDULED = Pattern.compile("Fence \\(\\w+\\) node(\\d+)");
    private static final Pattern QUORUM = Pattern.compile("Quorum (lost|acquired)");
    private static final Pattern VERDICT = Pattern.compile("(Processing graph|calculation \\S+ is obsolete)");
    private static final Pattern FENCED = Pattern.compile("Peer node(\\d+) was terminated");
    private static final Pattern LOST = Pattern.compile("Group \\S+ event \\d+: .*\\(node (\\d+) pid \\d+\\) left");

    /** The nodes for which the fence agent has reported success. */
    final Set<Integer> fenced = new TreeSet<>();
    /** The nodes that have left a process group of pacemaker. */
    final Set<Integer> lost = new TreeSet<>();

    private final Set<Integer> scheduled = new TreeSet<>();
    /** The nodes to fence in a plan that the controller has neither accepted nor discarded yet. */
    private final Set<Integer> proposed = new TreeSet<>();

    private final Path file;
    private long position;
    private boolean hasLostQuorum;
    private String state = "";
    private boolean runsResource;
    private boolean hasStoppedResource;
    private int transitions;

    PacemakerLog(final Path file) {
        this.file = file;
    }

    /** Reads the lines that have been completed since the last call. */
    void read() {
        if (!Files.exists(file)) {
            return;
        }
        try (FileInputStream in = new FileInputStream(file.toFile())) {
            in.skipNBytes(position);
            final String text = new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
            final int length = text.lastIndexOf('\n') + 1;
            position += length;
            text.substring(0, length).lines().forEach(this::onLine);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Forgets the state of a pacemaker that was killed. */
    void onRestart() {
        read();
        scheduled.addAll(proposed);
        hasLostQuorum = false;
        state = "";
        runsResource = false;
    }

    private void onLine(final String line) {
        match(SCHEDULED, line, node -> proposed.add(Integer.valueOf(node)));
        match(QUORUM, line, change -> hasLostQuorum = change.equals("lost"));
        match(VERDICT, line, verdict -> {
            if (!hasLostQuorum || !verdict.endsWith("obsolete")) {
                scheduled.addAll(proposed);
            }
            proposed.clear();
        });
        match(FENCED, line, node -> fenced.add(Integer.valueOf(node)));
        match(LOST, line, node -> lost.add(Integer.valueOf(node)));
        match(STATE, line, next -> {
            state = next;
            transitions += next.equals("S_IDLE") ? 1 : 0;
        });
        match(OPERATION, line, operation -> {
            runsResource = operation.equals("start");
            hasStoppedResource |= !runsResource;
        });
    }

    private static void match(final Pattern pattern, final String line, final Consumer<String> action) {
        final Matcher matcher = pattern.matcher(line);
        if (matcher.find()) {
            action.accept(matcher.group(1));
        }
    }

    /**
     * Returns the nodes whose fencing this node's scheduler has planned, except in a plan that the controller discarded
     * after a loss of quorum. C corosync, too, reports a change of a group before the loss of quorum, so the controller of
     * a minority can request such a plan with either engine.
     */
    Set<Integer> scheduled() {
        final Set<Integer> all = new TreeSet<>(scheduled);
        all.addAll(proposed);
        return all;
    }

    /** Returns whether the node runs its resource, and its controller has joined the cluster and has nothing to do. */
    boolean isSettled() {
        return runsResource && (state.equals("S_IDLE") || state.equals("S_NOT_DC"));
    }

    boolean hasStoppedResource() {
        return hasStoppedResource;
    }

    /** Returns how many transitions the node has completed as the designated controller. */
    int transitions() {
        return transitions;
    }
}
