package org.gatun.engine.service;

import java.util.function.BiConsumer;
import org.gatun.ipc.server.ConnectedClient;

/**
 * An entry in a service's table of client requests, whose index is the request id.
 *
 * @param handler called with the engine's copy of a request that has passed the dispatcher's checks. It must respond,
 *     now or later.
 * @param minimumLength the size in bytes of the fixed part, including the header; shorter requests are rejected as
 *     invalid
 * @param flowControlled whether the request is rejected with {@code CS_ERR_TRY_AGAIN} while the send queue is full or a
 *     synchronisation is in progress
 * @param hasResponse {@code false} for a request that never gets a response, not even an error. A full
 *     send queue does not reject it, but stops its client.
 */
public record ClientRequestType(
        BiConsumer<ConnectedClient, MessageReader> handler,
        int minimumLength,
        boolean flowControlled,
        boolean hasResponse) {
    /** Returns an entry for a request that is exempt from flow control. */
    public static ClientRequestType unthrottled(
            final int minimumLength, final BiConsumer<ConnectedClient, MessageReader> handler) {
        return new ClientRequestType(handler, minimumLength, /* flowControlled= */ false, /* hasResponse= */ true);
    }

    /** Returns an entry for a request that is subject to flow control. */
    public static ClientRequestType flowControlled(
            final int minimumLength, final BiConsumer<ConnectedClient, MessageReader> handler) {
        return new ClientRequestType(handler, minimumLength, /* flowControlled= */ true, /* hasResponse= */ true);
    }

    /** Returns this entry for a request that never gets a response. */
    public ClientRequestType withoutResponse() {
        return new ClientRequestType(handler, minimumLength, flowControlled, /* hasResponse= */ false);
    }
}
