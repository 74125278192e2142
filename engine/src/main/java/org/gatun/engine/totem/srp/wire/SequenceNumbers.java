package org.gatun.engine.totem.srp.wire;

/**
 * Compares message sequence numbers, token sequence numbers and arus, which are unsigned 32-bit values that wrap.
 *
 * <p>This is corosync's rule, not serial number arithmetic: if either value is above {@code 0x80000000}, both are
 * reduced by {@code 0x10000} before an unsigned comparison. It is correct as long as the two values are less than
 * 65,536 apart around the wrap. Every node of a ring must use the same rule. Stateless and thread-safe.
 */
public final class SequenceNumbers {
    private static final int THRESHOLD = 0x8000_0000;
    private static final int SHIFT = 0x1_0000;

    private SequenceNumbers() {}

    /** Returns whether {@code a} precedes {@code b}. */
    public static boolean less(final int a, final int b) {
        return compare(a, b) < 0;
    }

    /** Returns whether {@code a} precedes or equals {@code b}. */
    public static boolean lessOrEqual(final int a, final int b) {
        return compare(a, b) <= 0;
    }

    /** Returns the earlier of two numbers. */
    public static int min(final int a, final int b) {
        return less(a, b) ? a : b;
    }

    /** Returns the later of two numbers. */
    public static int max(final int a, final int b) {
        return less(a, b) ? b : a;
    }

    private static int compare(final int a, final int b) {
        if (Integer.compareUnsigned(a, THRESHOLD) > 0 || Integer.compareUnsigned(b, THRESHOLD) > 0) {
            return Integer.compareUnsigned(a - SHIFT, b - SHIFT);
        }
        return Integer.compareUnsigned(a, b);
    }
}
