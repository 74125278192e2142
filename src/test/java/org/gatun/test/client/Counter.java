package org.gatun.test.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import org.gatun.StateMachine;

/** Adds each command, a decimal number, to a sum. */
final class Counter implements StateMachine {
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
}
