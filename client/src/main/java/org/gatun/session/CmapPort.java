package org.gatun.session;

import java.util.List;
import org.gatun.client.CmapValue;
import org.gatun.client.CsException;
import org.gatun.ipc.api.CsError;

/**
 * A connection to an engine's cmap service. One thread at a time may make requests, in addition to the dispatching
 * thread. See {@link org.gatun.client.Cmap} for errors.
 */
public interface CmapPort extends EventSourcePort {
    CmapValue get(String key) throws CsException;

    /** Returns the keys with the given prefix, in ascending order. */
    List<String> keys(String prefix) throws CsException;

    CsError set(String key, CmapValue value);

    CsError delete(String key);

    /** Subscribes to all changes of keys with the given prefix. */
    void track(String prefix) throws CsException;
}
