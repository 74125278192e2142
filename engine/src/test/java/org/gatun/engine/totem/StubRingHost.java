package org.gatun.engine.totem;

import java.lang.foreign.Arena;
import java.util.EnumSet;
import java.util.function.IntUnaryOperator;
import org.gatun.engine.totem.srp.state.RingOptions;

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

    /** Returns the options of a ring that offers every protocol extension, but has no exit notice. */
    public static RingOptions options(final Arena arena, final IntUnaryOperator random) {
        return new RingOptions(
                arena,
                random,
                _ -> 0,
                RingOptions.SMALL_RING_MAX,
                new TransportControl() {},
                EnumSet.allOf(ProtocolExtension.class),
                null);
    }
}
