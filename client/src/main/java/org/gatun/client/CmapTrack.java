package org.gatun.client;

import org.gatun.ipc.api.CsError;

/**
 * A subscription created by {@link Cmap#track}, active until it or its connection is closed. The threading rules of
 * {@link Cmap} apply.
 */
public final class CmapTrack implements AutoCloseable {
    private final Cmap cmap;
    private final long instance;
    private final long handle;

    CmapTrack(final Cmap cmap, final long instance, final long handle) {
        this.cmap = cmap;
        this.instance = instance;
        this.handle = handle;
    }

    /**
     * Cancels the subscription. Changes still in flight are discarded.
     *
     * @return OK; BAD_HANDLE if it was already cancelled
     */
    public CsError delete() {
        return cmap.deleteTrack(instance, handle);
    }

    @Override
    public void close() {
        delete();
    }
}
