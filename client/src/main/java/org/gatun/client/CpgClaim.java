package org.gatun.client;

import java.lang.foreign.MemorySegment;
import org.gatun.ipc.CsErrorMapper;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.client.IpcClient;
import org.jspecify.annotations.Nullable;

/**
 * A reusable handle to space in a connection's request queue, into which a message is written without a copy.
 * {@snippet :
 * if (cpg.tryClaim(Long.BYTES, claim) == CsError.OK) {
 *     try {
 *         claim.segment().set(ValueLayout.JAVA_LONG_UNALIGNED, claim.offset(), nextValue());
 *         claim.commit();
 *     } finally {
 *         claim.abort();
 *     }
 * }
 * }
 *
 * <p>The engine sees nothing before {@link #commit}, so a process that exits in between sends nothing. Not thread-safe.
 */
public final class CpgClaim {
    private @Nullable IpcClient client;
    private long offset;

    /** Creates a handle for {@link Cpg#tryClaim}. */
    public CpgClaim() {}

    boolean isOpen() {
        return client != null && !client.isClosed();
    }

    void open(final IpcClient owner, final long messageOffset) {
        client = owner;
        offset = messageOffset;
    }

    private IpcClient client() {
        if (client == null) {
            throw new IllegalStateException("no message has been claimed");
        }
        return client;
    }

    /**
     * Returns the segment of the whole queue. Only the claimed bytes may be written, and only until the claim ends.
     * Their initial content is undefined.
     *
     * @throws IllegalStateException if no claim is open
     */
    public MemorySegment segment() {
        return client().claimSegment();
    }

    /** Returns the offset of the message in {@link #segment}, a multiple of 4. */
    public long offset() {
        return offset;
    }

    /**
     * Multicasts the message, and ends the claim whatever the result.
     *
     * @return OK; LIBRARY if the connection is lost; BAD_HANDLE if it is closed; TRY_AGAIN if nothing was sent, which
     *     happens only with {@code system.qb_ipc_type: socket}
     * @throws IllegalStateException if no claim is open
     */
    public CsError commit() {
        final IpcClient owner = client();
        client = null;
        return CsErrorMapper.ofResult(owner.commit());
    }

    /** Ends the claim without sending anything. Has no effect if no claim is open. */
    public void abort() {
        if (client != null) {
            client.abort();
            client = null;
        }
    }
}
