package org.gatun.client;

import java.util.function.Supplier;
import org.gatun.ipc.api.CsError;

/**
 * A subscription created by {@link Cmap#track}, active until it or its connection is closed. The threading rules of
 * {@link Cmap} apply.
 */
public final class CmapTrack implements AutoCloseable {
    private final Supplier<CsError> cancel;

    CmapTrack(final Supplier<CsError> cancel) {
        this.cancel = cancel;
    }

    /**
     * Cancels the subscription. Changes still in flight are discarded.
     *
     * @return OK; BAD_HANDLE if it was already cancelled
     */
    public CsError delete() {
        return cancel.get();
    }

    @Override
    public void close() {
        delete();
    }
}
