package org.gatun.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.gatun.Gatun;
import org.gatun.Group;
import org.gatun.NodeState;
import org.gatun.Watch;
import org.gatun.client.CfgShutdown;
import org.gatun.client.CmapValue;
import org.gatun.ipc.api.CsError;
import org.junit.jupiter.api.Test;

/** Tests keys, node states and administrative commands. */
class SessionAdminTest extends SessionTestBase {
    @Test
    void shouldReportKeysAndTheirChanges() {
        final List<String> recorded = new ArrayList<>();
        try (Gatun gatun = polled(engine1)) {
            gatun.keys().set("app.a", "1");
            gatun.keys().set("app.b", CmapValue.ofU32(2));
            gatun.keys().set("other", "3");
            assertEquals("[app.a, app.b]", gatun.keys().list("app.").keySet().toString());
            assertEquals(Optional.empty(), gatun.keys().get("app.c"));
            final Watch watch = gatun.keys()
                    .watch(
                            "app.",
                            change -> recorded.add(
                                    change.key() + "=" + change.value().orElse(null)));
            assertEquals(List.of("app.a=1", "app.b=2"), recorded);
            recorded.clear();
            gatun.keys().set("app.a", "4");
            gatun.keys().delete("app.b");
            gatun.keys().delete("app.b");
            pollAll(gatun);
            assertEquals(List.of("app.a=4", "app.b=null"), recorded);
            recorded.clear();
            engine1.stop();
            engine1.start();
            gatun.keys().set("app.a", "4");
            gatun.keys().set("app.c", "5");
            pollAll(gatun);
            while (recorded.isEmpty()) {
                gatun.poll(WAIT_TIMEOUT);
            }
            assertEquals(List.of("app.c=5"), recorded);
            watch.close();
            gatun.keys().set("app.a", "6");
            pollAll(gatun);
            assertEquals(List.of("app.c=5"), recorded);
        }
    }

    @Test
    void shouldReturnNodeStates() {
        try (Gatun gatun = polled(engine1)) {
            gatun.keys().set("nodelist.node.0.nodeid", CmapValue.ofU32(2));
            gatun.keys().set("nodelist.node.1.nodeid", CmapValue.ofU32(1));
            gatun.keys().set("nodelist.node.1.ring1_addr", "10.0.0.1");
            gatun.keys().set("nodelist.node.2.nodeid", CmapValue.ofU32(3));
            final NodeState two = new NodeState(2, false, List.of(new NodeState.Link(1, "10.0.0.2", false, 1500)));
            assertEquals(1, gatun.nodes().self());
            assertEquals(
                    List.of(new NodeState(1, true, List.of(new NodeState.Link(1, "10.0.0.1", true, 1500))), two),
                    gatun.nodes().all());
            assertEquals(two, gatun.nodes().state(2));
            assertEquals(CsError.FAILED_OPERATION, error(() -> gatun.nodes().state(3)));
        }
    }

    @Test
    void shouldExecuteEachAdminCommandOnce() throws InterruptedException {
        try (Gatun gatun = polled(engine1)) {
            gatun.nodes().reload();
            cluster.failWith(CsError.TRY_AGAIN);
            final Thread killer = Thread.ofVirtual().start(() -> gatun.nodes().kill(2, "disk full"));
            assertFalse(killer.join(Duration.ofMillis(50)));
            cluster.accept();
            assertTrue(killer.join(WAIT_TIMEOUT));
            assertEquals(CsError.NOT_EXIST, error(() -> gatun.nodes().kill(3, "disk full")));
            assertEquals(CsError.LIBRARY, error(() -> gatun.nodes().kill(1, "itself")));
        }
        assertEquals(List.of("1: reload", "1: kill 2, disk full", "1: kill 1, itself"), cluster.commands());
    }

    @Test
    void shouldConsultWatchersBeforeShutdown() {
        final List<CfgShutdown> requests = Collections.synchronizedList(new ArrayList<>());
        try (Gatun gatun = threaded(engine1)) {
            gatun.nodes().watchShutdown(requests::add);
            final Watch veto = gatun.nodes().watchShutdown(kind -> false);
            assertFalse(gatun.nodes().shutDown(CfgShutdown.REQUEST));
            veto.close();
            assertTrue(gatun.nodes().shutDown(CfgShutdown.REGARDLESS));
            assertEquals(List.of(CfgShutdown.REQUEST, CfgShutdown.REGARDLESS), requests);
        }
        assertEquals(List.of("1: shut down"), cluster.commands());
    }

    @Test
    void shouldVetoShutdownWhenWatcherThrows() {
        final CountDownLatch failures = new CountDownLatch(2);
        final Thread.UncaughtExceptionHandler before = Thread.getDefaultUncaughtExceptionHandler();
        Thread.setDefaultUncaughtExceptionHandler((thread, e) -> failures.countDown());
        try (Gatun gatun = threaded(engine1)) {
            gatun.nodes().watchShutdown(kind -> {
                throw new IllegalStateException("test");
            });
            assertFalse(gatun.nodes().shutDown(CfgShutdown.REQUEST));
            assertFalse(gatun.nodes().shutDown(CfgShutdown.REQUEST), "the watcher is consulted again");
            await(failures);
        } finally {
            Thread.setDefaultUncaughtExceptionHandler(before);
        }
        assertEquals(List.of(), cluster.commands());
    }

    @Test
    void shouldConsultOwnWatchersWhenCallerPolls() {
        try (Gatun gatun = polled(engine1)) {
            final Watch watch = gatun.nodes().watchShutdown(kind -> false);
            assertFalse(gatun.nodes().shutDown(CfgShutdown.REQUEST));
            watch.close();
            gatun.nodes().watchShutdown(kind -> true);
            assertTrue(gatun.nodes().shutDown(CfgShutdown.REQUEST));
        }
        assertEquals(List.of("1: shut down"), cluster.commands());
    }

    @Test
    void shouldRejectShutdownRequestFromListener() {
        try (Gatun gatun = polled(engine1);
                Group group = gatun.join(
                        "g",
                        (from, message) -> assertThrows(
                                IllegalStateException.class, () -> gatun.nodes().shutDown(CfgShutdown.REQUEST)))) {
            gatun.nodes().watchShutdown(kind -> true);
            group.send("a");
            pollAll(gatun);
        }
        assertEquals(List.of(), cluster.commands());
    }

    @Test
    void shouldFailPendingRequestOnClose() {
        try (Gatun silent = polled(engine1)) {
            silent.nodes().watchShutdown(kind -> true);
            final Gatun gatun = threaded(engine1);
            final CompletableFuture<CsError> result = CompletableFuture.supplyAsync(
                    () -> error(() -> gatun.nodes().shutDown(CfgShutdown.REQUEST)));
            while (engine1.connections() < 2) {
                Thread.onSpinWait();
            }
            gatun.close();
            assertEquals(CsError.BAD_HANDLE, result.join());
        }
        assertEquals(List.of(), cluster.commands());
    }
}
