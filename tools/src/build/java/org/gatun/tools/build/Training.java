package org.gatun.tools.build;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.gatun.client.Cpg;
import org.gatun.client.CsException;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.tools.GatunCommand;
import org.gatun.tools.cli.Tool;

/**
 * The training run for the ahead-of-time cache of the {@code gatun} command. It runs several commands in one process,
 * which also warms up the engine's hot paths for its own cache.
 *
 * <p>The arguments are command lines separated by {@code ,}. Two commands are built in. {@code load} sends messages of
 * several sizes as fast as the engine accepts them. {@code talk COUNT SUFFIX} exchanges messages, one at a time, with
 * a client of the engine that has this IPC name suffix. The exit status is 0 if these two succeed.
 */
public final class Training {
    private static final String GROUP = "training";
    private static final String LOAD = "load";
    private static final String TALK = "talk";
    /** The pause after every {@link #MESSAGES_PER_PAUSE} messages of {@link #TALK}, long enough for the ring to hold the token. */
    private static final int IDLE_MS = 4;

    private static final int MESSAGES_PER_PAUSE = 8;
    private static final int TALK_BYTES = 64;
    /** Pairs of message size in bytes and message count. */
    private static final int[][] LOADS = {{64, 20_000}, {1400, 4000}, {65_536, 100}};
    /** Maximum number of in-flight messages. */
    private static final int WINDOW = 16;

    private static final int TIMEOUT_MS = 10_000;

    private Training() {}

    public static void main(final String[] args) throws ClassNotFoundException {
        // The real main class belongs in the cache too.
        Class.forName("org.gatun.tools.Main");
        int status = 0;
        final List<String> command = new ArrayList<>();
        for (final String word : args) {
            if (",".equals(word)) {
                status |= run(command);
                command.clear();
            } else {
                command.add(word);
            }
        }
        System.exit(status | run(command));
    }

    private static int run(final List<String> command) {
        try {
            return switch (command.getFirst()) {
                case LOAD -> load();
                case TALK -> talk(Integer.parseInt(command.get(1)), command.getLast());
                default -> {
                    // The exit status is ignored, because error paths are part of the training.
                    GatunCommand.execute(command.toArray(new String[0]));
                    yield 0;
                }
            };
        } catch (final CsException e) {
            System.err.println("training: " + e.getMessage());
            return 1;
        }
    }

    /** Joins the group, retrying until the ring has synchronized. */
    private static CsError join(final Cpg cpg) throws CsException {
        CsError error = cpg.join(GROUP);
        for (int waited = 0; error == CsError.TRY_AGAIN && waited < TIMEOUT_MS; waited += IDLE_MS) {
            LockSupport.parkNanos(IDLE_MS * 1_000_000L);
            error = cpg.join(GROUP);
        }
        return error;
    }

    private static int talk(final int count, final String suffix) throws CsException {
        final int[] received = new int[2];
        try (Cpg local = Cpg.open(Tool.endpoint(), (nodeId, pid, message, offset, length) -> received[0]++, false);
                Cpg remote = Cpg.open(
                        IpcEndpoint.standard().withNames("", suffix),
                        (nodeId, pid, message, offset, length) -> received[1]++,
                        false);
                Arena arena = Arena.ofConfined()) {
            final MemorySegment message = arena.allocate(TALK_BYTES, Long.BYTES);
            CsError error = join(local);
            error = error == CsError.OK ? join(remote) : error;
            // A client that has not joined yet would miss the first request.
            for (int waited = 0; local.membership(GROUP).size() < 2 && waited < TIMEOUT_MS; waited += IDLE_MS) {
                LockSupport.parkNanos(IDLE_MS * 1_000_000L);
            }
            for (int sentCount = 0; sentCount < count && error == CsError.OK; ) {
                // A node that sends twice in a row makes the other skip its reserved number.
                error = (sentCount % 4 < 2 ? local : remote).multicast(message, 0, TALK_BYTES);
                if (error == CsError.TRY_AGAIN) {
                    error = CsError.OK;
                    continue;
                }
                sentCount++;
                while (error == CsError.OK && (received[0] < sentCount || received[1] < sentCount)) {
                    error = (received[0] < sentCount ? local : remote).dispatch(1, TIMEOUT_MS) > 0
                            ? CsError.OK
                            : CsError.TIMEOUT;
                }
                if (sentCount % MESSAGES_PER_PAUSE == 0) {
                    LockSupport.parkNanos(IDLE_MS * 1_000_000L);
                }
            }
            return error == CsError.OK ? 0 : 1;
        }
    }

    private static int load() throws CsException {
        final int[] delivered = new int[1];
        try (Cpg cpg = Cpg.open(Tool.endpoint(), (nodeId, pid, message, offset, length) -> delivered[0]++, false);
                Arena arena = Arena.ofConfined()) {
            CsError error = join(cpg);
            for (final int[] size : LOADS) {
                final MemorySegment message = arena.allocate(size[0], 8);
                final int end = delivered[0] + size[1];
                for (int sent = delivered[0]; sent < end && error == CsError.OK; ) {
                    error = cpg.multicast(message, 0, size[0]);
                    if (error == CsError.OK) {
                        sent++;
                    } else if (error == CsError.TRY_AGAIN) {
                        error = CsError.OK;
                    }
                    while (error == CsError.OK && sent - delivered[0] >= (sent < end ? WINDOW : 1)) {
                        error = cpg.dispatch(WINDOW, TIMEOUT_MS) > 0 ? CsError.OK : CsError.TIMEOUT;
                    }
                }
            }
            return error == CsError.OK ? 0 : 1;
        }
    }
}
