package org.gatun.engine.service.cpg;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.gatun.ipc.message.CpgMessages;
import org.gatun.ipc.server.UserQuota;

/**
 * The open client iterations over the cpg process list. Each works on a snapshot taken at its start. Handles are
 * engine-wide. Not thread-safe.
 */
final class CpgIterations {
    /** Limit on snapshot entries across all iterations. */
    private static final int ENTRIES_MAX = 200_000;
    /** Fixed quota cost of an iteration, in entries. */
    private static final int ITERATION_OVERHEAD = 16;

    /** A snapshot of the process list with a cursor. */
    private static final class Iteration {
        private final CpgConnection owner;
        private final List<CpgGroupMember> entries;
        private int next;

        private Iteration(final CpgConnection owner, final List<CpgGroupMember> entries) {
            this.owner = owner;
            this.entries = entries;
        }

        private int size() {
            return ITERATION_OVERHEAD + entries.size();
        }
    }

    private final Map<Long, Iteration> iterations = new HashMap<>();
    private final UserQuota quota = new UserQuota(ENTRIES_MAX);
    private int lastIndex;

    /**
     * Starts an iteration.
     *
     * @param type a {@code CpgMessages.ITERATE_*} constant: names only, one group, or all processes for any other value
     * @param only the group for a one-group iteration, or {@code null} if that group does not exist
     * @return the handle, or 0 if the client's user has exceeded its quota
     */
    long start(final CpgConnection owner, final int type, final CpgGroup only, final List<CpgGroupMember> processes) {
        final List<CpgGroupMember> copy = new ArrayList<>();
        for (final CpgGroupMember process : processes) {
            if (type != CpgMessages.ITERATE_ONE_GROUP || process.group() == only) {
                insert(copy, process, type == CpgMessages.ITERATE_NAMES);
            }
        }
        final Iteration iteration = new Iteration(owner, copy);
        if (!quota.tryAcquire(owner.uid(), iteration.size())) {
            return 0;
        }
        // The random part makes it unlikely that a stale handle from an earlier connection matches a live one.
        final long check = ThreadLocalRandom.current().nextInt(1, Integer.MAX_VALUE);
        final long handle = check << 32 | lastIndex++ & 0xffff_ffffL;
        iterations.put(handle, iteration);
        return handle;
    }

    boolean isKnown(final long handle) {
        return iterations.containsKey(handle);
    }

    /**
     * Returns the next entry of a known iteration, or {@code null} at the end, after which the iteration restarts. Node
     * id and pid are 0 in a names-only iteration.
     */
    CpgGroupMember next(final long handle) {
        final Iteration iteration = iterations.get(handle);
        if (iteration.next == iteration.entries.size()) {
            iteration.next = 0;
            return null;
        }
        return iteration.entries.get(iteration.next++);
    }

    /**
     * Closes an iteration.
     *
     * @return false if the handle is unknown
     */
    boolean close(final long handle) {
        final Iteration iteration = iterations.remove(handle);
        if (iteration != null) {
            quota.release(iteration.owner.uid(), iteration.size());
        }
        return iteration != null;
    }

    /** Closes all iterations of a client. */
    void closeAll(final CpgConnection owner) {
        iterations.entrySet().stream()
                .filter(entry -> entry.getValue().owner == owner)
                .map(Map.Entry::getKey)
                .toList()
                .forEach(this::close);
    }

    /** Inserts a process after the first entry of its group, or at the front if the group has no entry yet. */
    private static void insert(final List<CpgGroupMember> copy, final CpgGroupMember process, final boolean namesOnly) {
        for (int i = 0; i < copy.size(); i++) {
            if (copy.get(i).group() == process.group()) {
                if (!namesOnly) {
                    copy.add(i + 1, process);
                }
                return;
            }
        }
        copy.add(0, namesOnly ? new CpgGroupMember(0, 0, process.group()) : process);
    }
}
