package org.gatun.testkit;

import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Runs tests from within a test, or in another JVM. */
final class JUnitRun {
    private JUnitRun() {}

    static TestExecutionSummary of(final DiscoverySelector tests) {
        final SummaryGeneratingListener listener = new SummaryGeneratingListener();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(tests)
                                .build(),
                        listener);
        return listener.getSummary();
    }

    /** Runs the test {@code CLASS#METHOD}, and prints its failure and the number of tests that passed. */
    public static void main(final String[] arguments) {
        final TestExecutionSummary summary = of(DiscoverySelectors.selectMethod(arguments[0]));
        summary.getFailures().forEach(failure -> failure.getException().printStackTrace());
        System.out.println(summary.getTestsSucceededCount() + " passed on " + System.getProperty("os.name"));
    }
}
