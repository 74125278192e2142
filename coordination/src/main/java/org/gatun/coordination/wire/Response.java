package org.gatun.coordination.wire;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/**
 * The reply to the {@link Call} with a number.
 *
 * @param position where the server was, or {@link Position#UNKNOWN} if the reply does not come from its state
 */
public record Response(long number, Position position, Reply reply) {
    public void write(final DataOutputStream out) throws IOException {
        out.writeLong(number);
        position.write(out);
        reply.write(out);
    }

    public static Response read(final DataInputStream in) throws IOException {
        return new Response(in.readLong(), Position.read(in), Reply.read(in));
    }
}
