package org.gatun.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.gatun.Gatun;
import org.gatun.Group;
import org.gatun.Replica;
import org.gatun.ReplicaOptions;
import org.gatun.StateLostException;
import org.gatun.StateMachine;
import org.gatun.View;

/**
 * A distributed lock with fencing tokens. Each running process repeatedly acquires it and holds it for one second. If
 * the holder crashes, the waiting processes detect this and release the lock. With a directory as the argument, the
 * lock survives a restart of all processes.
 */
public final class Lock implements StateMachine {
    /** The current holder, or empty if the lock is free. */
    private String holder = "";
    /** The fencing token: the log index of the last acquisition, which grows even if the state is lost. */
    private long fencingToken;

    /** Applies "take HOLDER" or "release TOKEN", and returns the resulting fencing token and holder. */
    @Override
    public byte[] apply(final long index, final ByteBuffer command) {
        final String text = UTF_8.decode(command).toString();
        if (text.startsWith("take ") && holder.isEmpty()) {
            holder = text.substring("take ".length());
            fencingToken = index;
        } else if (text.equals("release " + fencingToken)) {
            holder = "";
        }
        return state();
    }

    private byte[] state() {
        return (fencingToken + " " + holder).getBytes(UTF_8);
    }

    @Override
    public void snapshot(final OutputStream out) throws IOException {
        out.write(state());
    }

    @Override
    public void restore(final InputStream in) throws IOException {
        final String[] parts = new String(in.readAllBytes(), UTF_8).split(" ", 2);
        fencingToken = Long.parseLong(parts[0]);
        holder = parts[1];
    }

    /** Submits a command. If there is no state, continues from a surviving copy or, if there is none, with a free lock. */
    private static String submit(final Replica lock, final String command) {
        while (true) {
            try {
                return lock.submit(command);
            } catch (final StateLostException lost) {
                // Exiting here could discard the last copy.
                try {
                    lock.initialize();
                } catch (final StateLostException hasSurvivor) {
                    lock.recoverFromSurvivor();
                }
            }
        }
    }

    public static void main(final String[] arguments) throws InterruptedException {
        final ReplicaOptions options = arguments.length == 0
                ? ReplicaOptions.defaults()
                : ReplicaOptions.defaults().withDirectory(Path.of(arguments[0]));
        try (Gatun gatun = Gatun.connect();
                Replica lock = gatun.replicate("lock", new Lock(), options);
                Group users = gatun.join("lock.users", (from, message) -> {})) {
            final String self = users.self().toString();
            while (true) {
                final String[] taken = submit(lock, "take " + self).split(" ");
                if (taken[1].equals(self)) {
                    System.out.println("lock " + taken[0]);
                    Thread.sleep(1000);
                    submit(lock, "release " + taken[0]);
                }
                // Give other processes a chance, and let the view catch up with a holder that has just joined.
                Thread.sleep(200);
                final View view = users.view();
                // A minority partition cannot see the holder either, and must not release a lock that is still held.
                if (view.isQuorate()
                        && view.members().stream()
                                .noneMatch(user -> user.toString().equals(taken[1]))) {
                    submit(lock, "release " + taken[0]);
                }
            }
        }
    }
}
