package org.gatun.test.hosts;

import java.time.Duration;

/**
 * Lengthens timeouts on a slow host, by the factor in the environment variable {@value #VARIABLE}. Programs that a test
 * starts inherit it. Thread-safe.
 */
public final class TimeoutFactor {
    private static final String VARIABLE = "GATUN_TIMEOUT_FACTOR";
    private static final int FACTOR = parse(System.getenv(VARIABLE));

    private TimeoutFactor() {}

    /** Multiplies a timeout that only ends a test which hangs. Never use this for a time that a test asserts. */
    public static Duration scale(final Duration timeout) {
        return timeout.multipliedBy(FACTOR);
    }

    private static int parse(final String value) {
        if (value == null) {
            return 1;
        }
        if (!value.matches("[1-9][0-9]?")) {
            throw new IllegalArgumentException(VARIABLE + " must be a whole number from 1 to 99: \"" + value + "\"");
        }
        return Integer.parseInt(value);
    }
}
