package org.gatun.engine.totem;

/** A stub transport and ring id store for a node whose peers, if any, are simulated by the test. Does not allocate. */
public abstract class StubRingHost implements TotemTransport, RingIdStore {
    @Override
    public void flush() {
        // Frames are inspected as they are submitted.
    }

    @Override
    public boolean discardPending() {
        return false;
    }

    @Override
    public long load() {
        return 0;
    }

    @Override
    public boolean reserve(final long sequence) {
        return true;
    }
}
