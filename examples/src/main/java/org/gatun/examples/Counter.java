package org.gatun.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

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
    public byte[] apply(final ByteBuffer command) {
        final String text = UTF_8.decode(command).toString();
        try {
            value += Long.parseLong(text);
            return snapshot();
        } catch (final NumberFormatException e) {
            // Every replica applies this command, so an exception would stop them all.
            return ("not a number: " + text).getBytes(UTF_8);
        }
    }

    @Override
    public byte[] snapshot() {
        return Long.toString(value).getBytes(UTF_8);
    }

    @Override
    public void restore(final ByteBuffer snapshot) {
        value = Long.parseLong(UTF_8.decode(snapshot).toString());
    }

    public static void main(final String[] arguments) throws InterruptedException {
        try (Gatun gatun = Gatun.connect();
                Replica counter = gatun.replicate("counter", new Counter())) {
            while (true) {
                System.out.println(counter.submit("1"));
                Thread.sleep(1000);
            }
        }
    }
}
