package org.gatun.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.gatun.Gatun;
import org.gatun.Replica;
import org.gatun.ReplicaOptions;
import org.gatun.StateLostException;
import org.gatun.StateMachine;

/**
 * A replicated counter. Each running process increments it once per second. Counting starts once every node runs a
 * replica. With a directory as the argument, the count survives a restart of all processes.
 */
public final class Counter implements StateMachine {
    private long value;

    @Override
    public byte[] apply(final long index, final ByteBuffer command) {
        final String text = UTF_8.decode(command).toString();
        try {
            value += Long.parseLong(text);
            return Long.toString(value).getBytes(UTF_8);
        } catch (final NumberFormatException e) {
            return ("not a number: " + text).getBytes(UTF_8);
        }
    }

    @Override
    public void snapshot(final OutputStream out) throws IOException {
        new DataOutputStream(out).writeLong(value);
    }

    @Override
    public void restore(final InputStream in) throws IOException {
        value = new DataInputStream(in).readLong();
    }

    /** Submits a command. If there is no state, continues from a surviving copy or, if there is none, from 0. */
    private static String submit(final Replica counter, final String command) {
        while (true) {
            try {
                return counter.submit(command);
            } catch (final StateLostException lost) {
                // Exiting here could discard the last copy.
                try {
                    counter.initialize();
                } catch (final StateLostException hasSurvivor) {
                    counter.recoverFromSurvivor();
                }
            }
        }
    }

    public static void main(final String[] arguments) throws InterruptedException {
        final ReplicaOptions options = arguments.length == 0
                ? ReplicaOptions.defaults()
                : ReplicaOptions.defaults().withDirectory(Path.of(arguments[0]));
        try (Gatun gatun = Gatun.connect();
                Replica counter = gatun.replicate("counter", new Counter(), options)) {
            while (true) {
                System.out.println(submit(counter, "1"));
                Thread.sleep(1000);
            }
        }
    }
}
