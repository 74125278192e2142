package org.gatun.engine.runtime;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.gatun.engine.totem.RingIdStore;

/**
 * A ring id store without a file. Each incarnation starts its ring sequence at the wall-clock time in microseconds. A
 * ring consumes four numbers but takes far longer than four microseconds to form, so the next incarnation starts above
 * all used numbers unless the clock was set back by more than the elapsed time. Not thread-safe.
 */
final class ClockRingIdStore implements RingIdStore {
    @Override
    public long load() {
        return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
    }

    @Override
    public boolean reserve(final long sequence) {
        // Other nodes may have used higher numbers, for example because their clock is ahead.
        return sequence <= load();
    }
}
