package org.gatun.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.gatun.Gatun;
import org.gatun.client.CmapValue;
import org.gatun.coordination.DistributedCounter;
import org.gatun.coordination.Store;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Checks the start and the end of a test, by running the nested classes as a user's build would. */
@Isolated("it waits for all threads of the library")
class LifecycleTest {
    @Test
    void shouldFailTestWhoseProgramHasFailed() {
        final TestExecutionSummary summary = JUnitRun.of(DiscoverySelectors.selectClass(FailingProgram.class));
        assertEquals(
                List.of("a program on node 1 has failed: java.lang.ArithmeticException: expected"),
                summary.getFailures().stream()
                        .map(failure -> failure.getException().getMessage())
                        .toList());
    }

    @Test
    void shouldAttachLogOfEnginesToFailure() {
        final List<TestExecutionSummary.Failure> failures = Stream.of(FailingProgram.class, FailingAssertion.class)
                .map(type -> JUnitRun.of(DiscoverySelectors.selectClass(type))
                        .getFailures()
                        .getFirst())
                .toList();
        for (final TestExecutionSummary.Failure failure : failures) {
            final String log = failure.getException().getSuppressed()[0].toString();
            assertTrue(log.contains("\nINFO Completed service synchronization"), log);
        }
    }

    @Test
    void shouldRunForOneTestOrOneClassAndLeaveNoThread() throws InterruptedException {
        assertEquals(
                2,
                JUnitRun.of(DiscoverySelectors.selectClass(InstanceField.class)).getTestsSucceededCount());
        final TestExecutionSummary shared = JUnitRun.of(DiscoverySelectors.selectClass(StaticField.class));
        assertEquals(
                List.of(),
                shared.getFailures().stream()
                        .map(TestExecutionSummary.Failure::getException)
                        .toList());
        assertEquals(3, shared.getTestsSucceededCount());
        for (final Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread.getName().startsWith("gatun-")) {
                assertTrue(thread.join(Duration.ofSeconds(30)), thread::getName);
            }
        }
    }

    static final class FailingProgram {
        @RegisterExtension
        final TestCluster cluster = new TestCluster(1);

        @Test
        void shouldFailAfterReturning() throws InterruptedException {
            final CompletableFuture<Thread> program = new CompletableFuture<>();
            cluster.run(1, () -> {
                program.complete(Thread.currentThread());
                throw new ArithmeticException("expected");
            });
            program.join().join();
        }
    }

    static final class FailingAssertion {
        @RegisterExtension
        final TestCluster cluster = new TestCluster(1);

        @Test
        void shouldFail() {
            cluster.await(() -> false, Duration.ZERO);
        }
    }

    static final class StaticField {
        @RegisterExtension
        static final TestCluster CLUSTER = new TestCluster(1).withStore("shop");

        private static DistributedCounter counter;

        @BeforeAll
        static void open() {
            counter = Store.open(CLUSTER.connect(1), "shop").counter("tests");
        }

        @AfterAll
        static void checkCount() {
            assertEquals(3, counter.get());
        }

        @RepeatedTest(2)
        void shouldCount() {
            counter.incrementAndGet();
        }

        @Nested
        final class Inner {
            @Test
            void shouldCount() {
                counter.incrementAndGet();
            }
        }
    }

    static final class InstanceField {
        @RegisterExtension
        final TestCluster cluster = new TestCluster(1);

        @RepeatedTest(2)
        void shouldLeaveEverythingOpen() {
            final Gatun gatun = cluster.connect(1);
            assertTrue(gatun.keys().get("test.key").isEmpty());
            gatun.keys().set("test.key", CmapValue.ofU32(1));
            gatun.join("test", (_, _) -> {});
            cluster.run(1, () -> Thread.sleep(Long.MAX_VALUE));
            cluster.pause(1);
        }
    }
}
