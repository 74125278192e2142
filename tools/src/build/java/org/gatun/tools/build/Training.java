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
 * <p>The arguments are command lines separated by {@code ,}. Two commands are built in, which exchange messages with a
 * client of the engine that has the IPC name suffix SUFFIX. {@code talk COUNT SUFFIX} sends them one at a time, and
 * {@code load SUFFIX} in several sizes, as fast as the engines accept them. The exit status is 0 if these two succeed.
 */
public final class Training {
    private static final String GROUP = "training";
    private static final String LOAD = "load";
    private static final String TALK = "talk";
    /** The pause after every {@link #BURSTS_PER_PAUSE} bursts, long enough for the ring to hold the token. */
    private static final int IDLE_MS = 4;

    private static final int BURSTS_PER_PAUSE = 8;
    private static final List<Traffic> LOADS =
            List.of(new Traffic(64, 20_000, 100), new Traffic(1400, 8000, 100), new Traffic(200_000, 800, 4));

    private static final int TIMEOUT_MS = 10_000;

    /** A number of messages of one size, which are sent in bursts. Each burst is delivered before the next. */
    private record Traffic(int bytes, int count, int burst) {}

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
                case LOAD -> exchange(LOADS, command.getLast());
                case TALK -> exchange(List.of(new Traffic(64, Integer.parseInt(command.get(1)), 1)), command.getLast());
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

    private static int exchange(final List<Traffic> phases, final String suffix) throws CsException {
        final int[] received = new int[2];
        try (Cpg local = Cpg.open(
                        Tool.endpoint(),
                        (nodeId, pid, message, offset, length) -> received[0]++,
                        /* initialTotemConfiguration= */ false);
                Cpg remote = Cpg.open(
                        IpcEndpoint.standard().withNames("", suffix),
                        (nodeId, pid, message, offset, length) -> received[1]++,
                        /* initialTotemConfiguration= */ false);
                Arena arena = Arena.ofConfined()) {
            CsError error = join(local);
            error = error == CsError.OK ? join(remote) : error;
            // A client that has not joined yet would miss the first request.
            for (int waited = 0; local.membership(GROUP).size() < 2 && waited < TIMEOUT_MS; waited += IDLE_MS) {
                LockSupport.parkNanos(IDLE_MS * 1_000_000L);
            }
            int sent = 0;
            for (final Traffic traffic : phases) {
                final MemorySegment message = arena.allocate(traffic.bytes(), Long.BYTES);
                for (int i = 0; i < traffic.count() / traffic.burst() && error == CsError.OK; i++) {
                    // A node that sends twice in a row makes the other skip its reserved number.
                    error = send(i % 4 < 2 ? local : remote, message, traffic.burst());
                    sent += traffic.burst();
                    while (error == CsError.OK && Math.min(received[0], received[1]) < sent) {
                        final Cpg reader = received[0] < sent ? local : remote;
                        error = reader.dispatch(traffic.burst(), TIMEOUT_MS) > 0 ? CsError.OK : CsError.TIMEOUT;
                    }
                    if (i % BURSTS_PER_PAUSE == 0) {
                        LockSupport.parkNanos(IDLE_MS * 1_000_000L);
                    }
                }
            }
            return error == CsError.OK ? 0 : 1;
        }
    }

    private static CsError send(final Cpg cpg, final MemorySegment message, final int count) throws CsException {
        for (int sent = 0; sent < count; ) {
            final CsError error = cpg.multicast(message, 0, (int) message.byteSize());
            if (error == CsError.OK) {
                sent++;
            } else if (error != CsError.TRY_AGAIN) {
                return error;
            }
        }
        return CsError.OK;
    }
}
