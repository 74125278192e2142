package org.gatun.test.engines;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.util.List;
import org.gatun.test.hosts.CommandRunner;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary.Failure;

/** Runs failing tests with the configuration of the system tests. They do not name the extension. */
final class SchedulingDelayExtensionTest {
    private static final int STALL_MS = 300;

    /** Stops the meter for a while, as a host without a free CPU does. */
    static final class Starved {
        private Process meter;

        @RegisterExtension
        final BeforeEachCallback findMeter =
                context -> meter = SchedulingDelayExtension.meter(context).process();

        @Test
        @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
        void shouldFail() throws InterruptedException {
            CommandRunner.signal(meter, "STOP");
            Thread.sleep(STALL_MS);
            CommandRunner.signal(meter, "CONT");
            fail("no ring");
        }
    }

    static final class BrokenSetUp {
        @BeforeAll
        static void start() {
            fail("no ring");
        }

        @Test
        void shouldNotRun() {}
    }

    @Test
    void shouldReportTheDelayWithAFailure() {
        final long delayMs = reportedDelayMs(Starved.class);

        // A signal takes effect only when its target is next scheduled.
        assertTrue(delayMs > STALL_MS / 2, delayMs + " ms");
    }

    @Test
    void shouldReportTheDelayWhenTheSetUpOfAClassFails() {
        assertTrue(reportedDelayMs(BrokenSetUp.class) >= 0);
    }

    @Test
    void shouldCountADelayOnlyInThePeriodsThatContainIt() throws InterruptedException {
        try (SchedulingDelayMeter meter = new SchedulingDelayMeter()) {
            final int first = meter.mark();
            CommandRunner.signal(meter.process(), "STOP");
            Thread.sleep(STALL_MS);
            CommandRunner.signal(meter.process(), "CONT");

            Await.untilTrue(
                    "a period without the stall",
                    () -> meter.longestUsSince(meter.mark()) < 1000 * STALL_MS / 2,
                    () -> "");
            assertTrue(meter.longestUsSince(first) > 1000 * STALL_MS / 2);
        }
    }

    private static long reportedDelayMs(final Class<?> tests) {
        final SummaryGeneratingListener listener = new SummaryGeneratingListener();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(DiscoverySelectors.selectClass(tests))
                                .filters(EngineFilter.includeEngines("junit-jupiter"))
                                .build(),
                        listener);
        final List<Failure> failures = listener.getSummary().getFailures();
        assertEquals(1, failures.size());
        final Throwable failure = failures.getFirst().getException();
        assertEquals("no ring", failure.getMessage());
        assertEquals(1, failure.getSuppressed().length);
        return Long.parseLong(failure.getSuppressed()[0]
                .getMessage()
                .replaceFirst("the host's longest scheduling delay was (\\d+) ms", "$1"));
    }
}
