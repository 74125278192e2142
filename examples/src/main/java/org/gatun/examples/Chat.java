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
    private Chat() {
    }

    public static void main(final String[] arguments) {
        try (Gatun gatun = Gatun.connect();                              // waits for the engine, or throws with the reason
             Group chat = gatun.join("chat", new GroupListener() {       // returns once this process is a member
                 @Override public void onMessage(Member from, ByteBuffer text) { System.out.println(from + ": " + UTF_8.decode(text)); }
                 @Override public void onView(View view) { System.out.println("now " + view.members() + ", left " + view.left()); }
             })) {
            chat.send("hello");                                          // blocks under back pressure; offer(…) does not
            chat.awaitClosed();
        }
    }
}
