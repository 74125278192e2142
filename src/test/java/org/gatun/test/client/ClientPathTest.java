package org.gatun.test.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntBinaryOperator;
import org.gatun.Gatun;
import org.gatun.Group;
import org.gatun.GroupListener;
import org.gatun.Member;
import org.gatun.View;
import org.gatun.examples.LowLatency;
import org.gatun.test.engines.EngineKind;
import org.gatun.test.engines.JavaProgram;
import org.gatun.test.engines.JavaPrograms;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the low-latency path of the Java client, and the places where it runs, from separate processes. */
@Tag("busy")
class ClientPathTest extends MixedRing {

    private JavaProgram start(final EngineKind kind, final Class<?> main, final List<String> command) {
        return new JavaProgram(cluster().engine(node(kind)), main, command, cluster()::diagnosis);
    }

    private String result(final EngineKind kind, final List<String> command) {
        try (JavaProgram program = start(kind, ClientScenario.class, command)) {
            return program.await("result ").substring("result ".length());
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldRunTheLowLatencyExample(final EngineKind kind) {
        try (JavaProgram program = start(kind, LowLatency.class, JavaPrograms.command(LowLatency.class, "200"))) {
            assertTrue(program.await("p50 ").matches("p50 [1-9][0-9]* ns, p99 [1-9][0-9]* ns"));
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldDeliverNothingOfAClaimWhoseProcessIsKilled(final EngineKind kind) {
        final List<String> events = new ArrayList<>();
        final GroupListener listener = new GroupListener() {
            @Override
            public void onMessage(final Member from, final ByteBuffer text) {
                events.add(StandardCharsets.US_ASCII.decode(text).toString());
            }

            @Override
            public void onView(final View view) {
                events.add("members " + view.members().size());
            }
        };
        try (Gatun gatun = open(
                        node(kind),
                        () -> Gatun.builder().endpoint(ENDPOINT).pollByCaller().connect());
                Group group = open(node(kind), () -> gatun.join(ClientScenario.GROUP, listener))) {
            final IntBinaryOperator poll = (max, ms) -> gatun.poll(Duration.ofMillis(ms));
            // Closing the program sends it SIGKILL.
            try (JavaProgram program =
                    start(kind, ClientScenario.class, JavaPrograms.command(ClientScenario.class, "claim", "daemon"))) {
                program.await("result claimed");
                await("the committed message", poll, () -> events.contains("committed"));
            }
            await("the departure", poll, () -> events.getLast().equals("members 1"));
            group.send("last");
            await("the last message", poll, () -> events.contains("last"));
            assertEquals(List.of("members 1", "members 2", "committed", "members 1", "last"), events);
        }
    }

    /** The program runs without C2, so escape analysis hides nothing.  */
    @ParameterizedTest
    @ValueSource(strings = {"daemon", "embedded"})
    void shouldAllocateNothingPerMessage(final String engine) {
        final String bytes = result(EngineKind.GATUN, JavaPrograms.command(ClientScenario.class, "allocation", engine));
        assertEquals("0", bytes);
    }

    @ParameterizedTest
    @ValueSource(strings = {"daemon", "embedded"})
    void shouldNotStarveOtherVirtualThreadsWhilePolling(final String engine) {
        final List<String> command = new ArrayList<>(JavaPrograms.command(ClientScenario.class, "virtual", engine));
        command.add(1, "-XX:ActiveProcessorCount=1");
        assertEquals("[true, true]", result(EngineKind.GATUN, command));
    }

    @ParameterizedTest
    @EnumSource
    void shouldSayThatTheSharedMemoryIsNotTheEngines(final EngineKind kind) {
        final List<String> command = new ArrayList<>(
                List.of("unshare", "--mount", "sh", "-c", "mount -t tmpfs none /dev/shm && exec \"$@\"", "sh"));
        command.addAll(JavaPrograms.command(ClientScenario.class, "allocation", "daemon"));
        final String result = result(kind, command);
        assertTrue(result.contains("the engine is running, but this process does not share its /dev/shm"), result);
    }
}
