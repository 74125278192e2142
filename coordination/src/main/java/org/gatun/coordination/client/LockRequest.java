package org.gatun.coordination.client;

import java.util.concurrent.CompletableFuture;
import org.gatun.coordination.wire.Reply;
import org.gatun.coordination.wire.Request;
import org.gatun.coordination.wire.Request.Op;
import org.gatun.coordination.wire.ReservedKeys;
import org.gatun.coordination.wire.Wire;
import org.jspecify.annotations.Nullable;

/** A client's key in the queue of a lock. Once it is released, the client deletes it, even if the heap is full then. Thread-safe. */
@SuppressWarnings("FutureReturnValueIgnored") // A deletion repeats itself.
public final class LockRequest {
    public final String key;

    private final SessionLease session;

    private volatile PendingCalls.@Nullable Pending creation;
    private volatile boolean isReleased;

    /** Creates a request that is not sent yet, given the prefix of its queue. The caller must release it. */
    public LockRequest(final SessionLease session, final String queue) {
        this.session = session;
        key = ReservedKeys.request(queue, session.key, session.client.sequence.incrementAndGet());
    }

    /** Joins the queue. The reply has the fencing token, and the predecessor if there is one. */
    public CompletableFuture<Reply> enqueue() {
        session.requests.add(this);
        final PendingCalls.Pending call = session.client.call(new Request(Op.ENQUEUE, key, 0, session.key, Wire.EMPTY));
        creation = call;
        return call;
    }

    /** Leaves the queue, or gives up the lock. The future completes when the store has deleted the key. */
    public CompletableFuture<?> release() {
        isReleased = true;
        try {
            final PendingCalls.Pending call = creation;
            if (call == null || session.client.withdraw(call)) {
                return session.client.remove(key, this::onDeleted);
            }
            onDeleted();
            return CompletableFuture.completedFuture(true);
        } catch (final Error e) {
            session.client.onFullHeap(e);
            throw e;
        }
    }

    /** Records that the store no longer has the key. */
    public void onDeleted() {
        session.requests.remove(this);
    }

    boolean isReleased() {
        return isReleased;
    }

    void repair() {
        if (isReleased) {
            release();
        }
    }
}
