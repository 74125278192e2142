package org.gatun.coordination;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/**
 * A request with what makes it take effect once, however often it is sent. For a write, this is the command in the log.
 *
 * @param client the random id of the caller's {@link StoreClient}
 * @param number the call's position among that client's calls
 * @param firstPending the lowest number of a write whose reply the client still needs
 */
record Call(long client, long number, long firstPending, Request request) {
    void write(final DataOutputStream out) throws IOException {
        out.writeLong(client);
        out.writeLong(number);
        out.writeLong(firstPending);
        request.write(out);
    }

    static Call read(final DataInputStream in) throws IOException {
        return new Call(in.readLong(), in.readLong(), in.readLong(), Request.read(in));
    }
}
