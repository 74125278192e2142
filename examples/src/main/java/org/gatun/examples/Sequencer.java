package org.gatun.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import org.gatun.Gatun;
import org.gatun.Group;
import org.gatun.Member;
import org.gatun.StatefulListener;
import org.gatun.View;

/** Gives each order the same number in all processes. Each sends one order a second, and prints those of all. */
public final class Sequencer implements StatefulListener {
    private long lastNumber;
    private boolean isQuorate;

    @Override
    public void onMessage(final Member from, final ByteBuffer order) {
        lastNumber++;
        if (isQuorate) { // the numbers of a minority are discarded when it returns
            System.out.println(UTF_8.decode(order) + " of node " + from.nodeId() + " is number " + lastNumber);
        }
    }

    @Override
    public void onView(final View view) {
        onQuorum(view);
    }

    @Override
    public void onQuorum(final View view) {
        isQuorate = view.isQuorate();
    }

    @Override
    public void snapshot(final OutputStream out) throws IOException {
        new DataOutputStream(out).writeLong(lastNumber);
    }

    @Override
    public void restore(final InputStream in) throws IOException {
        lastNumber = new DataInputStream(in).readLong();
    }

    public static void main(final String[] arguments) throws InterruptedException {
        try (Gatun gatun = Gatun.connect();
                Group orders = gatun.join("orders", new Sequencer())) {
            while (true) {
                orders.send("an order");
                Thread.sleep(1000);
            }
        }
    }
}
