package org.gatun.engine.service.cpg;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.gatun.engine.service.MessageReader;
import org.gatun.engine.service.MessageWriter;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.CpgMessages;
import org.gatun.ipc.server.ConnectedClient;
import org.gatun.ipc.server.UserQuota;

/**
 * Handles the requests by which clients iterate over the cpg process list. Each iteration works on a snapshot taken at
 * its start. Handles are engine-wide. Not thread-safe.
 */
final class CpgIterations {
    /** Limit on snapshot entries across all iterations. */
    private static final int ENTRIES_MAX = 200_000;
    /** Fixed quota cost of an iteration, in entries. */
    private static final int ITERATION_OVERHEAD = 16;

    /** A snapshot of the process list with a cursor. */
    private static final class Iteration {
        private final ConnectedClient owner;
        private final List<CpgGroupMember> entries = new ArrayList<>();
        private int next;

        private Iteration(final ConnectedClient owner) {
            this.owner = owner;
        }

        private int size() {
            return ITERATION_OVERHEAD + entries.size();
        }
    }

    private final GroupTable groups;
    private final Map<Long, Iteration> iterations = new HashMap<>();
    private final UserQuota quota = new UserQuota(ENTRIES_MAX);
    private final MessageWriter writer = new MessageWriter();
    private int lastIndex;

    CpgIterations(final GroupTable groups) {
        this.groups = groups;
    }

    /** Starts an iteration over the group names, over one group, or over all processes for any other type. */
    void initialise(final ConnectedClient client, final MessageReader request) {
        final int type = request.getInt(CpgMessages.ITERATION_TYPE);
        final CpgGroup only = groups.find(request, CpgMessages.REQUEST_GROUP);
        final Iteration iteration = new Iteration(client);
        for (final CpgGroupMember process : groups.processes) {
            if (type != CpgMessages.ITERATE_ONE_GROUP || process.group() == only) {
                insert(iteration.entries, process, type == CpgMessages.ITERATE_NAMES);
            }
        }
        writer.begin(CpgMessages.ITERATION_INITIALISE_RESPONSE_LENGTH);
        final boolean fits = quota.tryAcquire(client.uid(), iteration.size());
        if (fits) {
            // The random part makes it unlikely that a stale handle from an earlier connection matches a live one.
            final long check = ThreadLocalRandom.current().nextInt(1, Integer.MAX_VALUE);
            final long handle = check << 32 | (lastIndex++ & 0xffff_ffffL);
            iterations.put(handle, iteration);
            writer.putLong(CpgMessages.ITERATION_HANDLE, handle);
        }
        writer.reply(client, CpgMessages.ITERATION_INITIALISE_RESPONSE, fits ? CsError.OK : CsError.NO_MEMORY);
    }

    /** Sends the next entry, whose node id and pid are 0 in an iteration over names. After its end, it restarts. */
    void next(final ConnectedClient client, final MessageReader request) {
        final Iteration iteration = iterations.get(request.getLong(CpgMessages.REQUEST_HANDLE));
        writer.begin(CpgMessages.ITERATION_NEXT_RESPONSE_LENGTH);
        CsError error = CsError.OK;
        if (iteration == null) {
            error = CsError.LIBRARY;
        } else if (iteration.next == iteration.entries.size()) {
            iteration.next = 0;
            error = CsError.NO_SECTIONS;
        } else {
            final CpgGroupMember process = iteration.entries.get(iteration.next++);
            writer.putBytes(CpgMessages.ITERATION_GROUP, process.group().nameField)
                    .putInt(CpgMessages.ITERATION_NODE_ID, process.nodeId())
                    .putInt(CpgMessages.ITERATION_PID, process.pid());
        }
        writer.reply(client, CpgMessages.ITERATION_NEXT_RESPONSE, error);
    }

    void finalise(final ConnectedClient client, final MessageReader request) {
        final boolean known = close(request.getLong(CpgMessages.REQUEST_HANDLE));
        writer.replyStatus(client, CpgMessages.ITERATION_FINALISE_RESPONSE, known ? CsError.OK : CsError.LIBRARY);
    }

    /** Closes an iteration, and returns false if the handle is unknown. */
    private boolean close(final long handle) {
        final Iteration iteration = iterations.remove(handle);
        if (iteration != null) {
            quota.release(iteration.owner.uid(), iteration.size());
        }
        return iteration != null;
    }

    /** Closes all iterations of a client. */
    void closeAll(final ConnectedClient owner) {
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
        copy.add(0, namesOnly ? new CpgGroupMember(0, 0, 0, process.group()) : process);
    }
}
