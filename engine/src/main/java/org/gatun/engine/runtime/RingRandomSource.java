package org.gatun.engine.runtime;

import java.util.concurrent.ThreadLocalRandom;

/** The ring's source of random numbers. */
final class RingRandomSource {
    private RingRandomSource() {}

    /** Returns a random number from 0 to {@code limit}, inclusive. */
    static int upTo(final int limit) {
        return ThreadLocalRandom.current().nextInt(limit + 1);
    }
}
