package org.gatun.test.engines;

import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.opentest4j.TestAbortedException;

/**
 * Adds the host's longest scheduling delay during a test to its failure, as a suppressed exception. JUnit finds this class
 * in {@code META-INF/services}, so it applies to every system test. Thread-safe.
 */
public final class SchedulingDelayExtension
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
    private static final Namespace NAMESPACE = Namespace.create(SchedulingDelayExtension.class);

    /** Only carries a message, which {@code bin/verify} repeats in its list of failures. */
    private static final class SchedulingDelay extends Exception {
        private static final long serialVersionUID = 1;

        SchedulingDelay(final long delayUs) {
            super("the host's longest scheduling delay was " + delayUs / 1000 + " ms", null, false, false);
        }
    }

    /** Returns the meter that all tests of a run share. JUnit closes it after the last. */
    static SchedulingDelayMeter meter(final ExtensionContext context) {
        return context.getRoot().getStore(NAMESPACE).getOrComputeIfAbsent(SchedulingDelayMeter.class);
    }

    @Override
    public void beforeAll(final ExtensionContext context) {
        beforeEach(context);
    }

    @Override
    public void beforeEach(final ExtensionContext context) {
        context.getStore(NAMESPACE).put(context.getUniqueId(), meter(context).mark());
    }

    @Override
    public void afterEach(final ExtensionContext context) {
        final Integer mark = context.getStore(NAMESPACE).get(context.getUniqueId(), Integer.class);
        context.getExecutionException()
                .filter(failure -> mark != null && !(failure instanceof TestAbortedException))
                .ifPresent(failure ->
                        failure.addSuppressed(new SchedulingDelay(meter(context).longestUsSince(mark))));
    }

    @Override
    public void afterAll(final ExtensionContext context) {
        afterEach(context);
    }
}
