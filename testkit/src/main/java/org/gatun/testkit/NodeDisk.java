package org.gatun.testkit;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;

/** The disk faults of one node. Thread-safe. */
final class NodeDisk {
    enum State {
        WORKING,
        HUNG,
        FAILED
    }

    private State state = State.WORKING;
    private boolean hasFailedWrite;

    synchronized State state() {
        return state;
    }

    synchronized void set(final State next) {
        state = next;
        notifyAll();
    }

    /** Ends the fault, and returns whether a write has failed since the last repair. */
    synchronized boolean repair() {
        set(State.WORKING);
        final boolean hadFailedWrite = hasFailedWrite;
        hasFailedWrite = false;
        return hadFailedWrite;
    }

    /** Ends a hang, and with it the waiting writes. Call after the host has crashed. */
    synchronized void onCrash() {
        set(state == State.HUNG ? State.WORKING : state);
    }

    /** Fails the blocked writes of a killed process. */
    synchronized void onKill() {
        notifyAll();
    }

    /** See {@link org.gatun.spi.DiskGate#beforeWrite}. */
    synchronized void beforeWrite(final BooleanSupplier hasCrashed) throws IOException {
        try {
            while (state == State.HUNG && !hasCrashed.getAsBoolean()) {
                wait();
            }
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while the disk hangs");
        }
        if (hasCrashed.getAsBoolean()) {
            throw new CancellationException("the host has crashed");
        }
        if (state == State.FAILED) {
            hasFailedWrite = true;
            throw new IOException("No space left on device (TestCluster.failDisk)");
        }
    }
}
