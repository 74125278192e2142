package org.gatun.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import org.gatun.Gatun;
import org.gatun.Replica;
import org.gatun.StateMachine;

/**
 * A replicated counter. Each running process increments it once per second. Counting starts once every node runs a
 * replica.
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
            // Every replica applies this command, so an exception would stop them all.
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

    public static void main(final String[] arguments) throws InterruptedException {
        try (Gatun gatun = Gatun.connect();
                Replica counter = gatun.replicate("counter", new Counter())) {
            // Counts from 0 at the first start, and again if all replicas have restarted.
            counter.initialize();
            while (true) {
                System.out.println(counter.submit("1"));
                Thread.sleep(1000);
            }
        }
    }
}
