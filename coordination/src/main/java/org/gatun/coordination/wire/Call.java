package org.gatun.coordination.wire;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/**
 * A request with what makes it take effect once, however often it is sent. For a write, this is the command in the log.
 *
 * @param client the random id of the caller's client
 * @param number the call's position among that client's calls
 * @param firstPending the lowest number of a write whose reply the client still needs
 * @param seen what the client had seen when it first sent the call. The call fails in any other state
 */
public record Call(long client, long number, long firstPending, Position seen, Request request) {
    /** Returns a call that a server makes itself. */
    public static Call ofServer(final Position seen, final Request request) {
        return new Call(0, 0, 0, seen, request);
    }

    public Call with(final Request other) {
        return new Call(client, number, firstPending, seen, other);
    }

    public void write(final DataOutputStream out) throws IOException {
        out.writeLong(client);
        out.writeLong(number);
        out.writeLong(firstPending);
        seen.write(out);
        request.write(out);
    }

    public static Call read(final DataInputStream in) throws IOException {
        return new Call(in.readLong(), in.readLong(), in.readLong(), Position.read(in), Request.read(in));
    }
}
