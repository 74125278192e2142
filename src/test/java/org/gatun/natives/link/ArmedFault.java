package org.gatun.natives.link;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * A fault to inject when a given call site calls a given native function. Thread-safe.
 *
 * @param errno the error to return, or 0 to only delay the call
 * @param delayMs the delay before the call runs or fails
 * @param remaining the number of calls still to be affected
 */
record ArmedFault(String function, String site, int errno, int delayMs, AtomicInteger remaining) {
    /** Parses {@code arm FUNCTION SITE ERRNO DELAY_MS TIMES}. */
    static ArmedFault parse(final String line) {
        final String[] words = line.split(" ");
        return new ArmedFault(
                words[1],
                words[2],
                Integer.parseInt(words[3]),
                Integer.parseInt(words[4]),
                new AtomicInteger(Integer.parseInt(words[5])));
    }

    boolean tryTrigger(final String calledFunction, final String callingSite) {
        return function.equals(calledFunction) && site.equals(callingSite) && remaining.getAndDecrement() > 0;
    }
}
