package org.gatun.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import org.gatun.Gatun;
import org.gatun.Group;
import org.gatun.GroupListener;
import org.gatun.Member;
import org.gatun.View;

/** Joins a group, sends a greeting, and prints all messages and membership changes. */
public final class Chat {
    private Chat() {}

    public static void main(final String[] arguments) {
        final GroupListener listener = new GroupListener() {
            @Override
            public void onMessage(final Member from, final ByteBuffer text) {
                System.out.println(from + ": " + UTF_8.decode(text));
            }

            @Override
            public void onView(final View view) {
                System.out.println("now " + view.members() + ", left " + view.left());
            }
        };
        // connect() waits for the engine, and join() returns once this process is a member.
        try (Gatun gatun = Gatun.connect();
                Group chat = gatun.join("chat", listener)) {
            chat.send("hello"); // blocks under backpressure; offer() does not
            chat.awaitClosed();
        }
    }
}
