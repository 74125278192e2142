package org.gatun.test.chaos;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.EngineKind;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.engines.JavaPrograms;

/**
 * Runs both kinds of {@link StatusProbe} on every host, and checks that no Gatun node says {@code OK} while a message has waited for
 * more than half the token timeout. {@code OK} implies a ring of all nodes, so the message of any node counts. Not
 * thread-safe.
 */
final class StatusChecker implements AutoCloseable {

    private record Line(EngineUnderTest engine, long startMs, long endMs, String text) {
        boolean isOk() {
            return text.startsWith("OK ");
        }

        boolean isWait() {
            return text.equals(StatusProbe.WAITED);
        }
    }

    private final Cluster cluster;
    private final int tokenMs;
    private final List<Process> probes = new ArrayList<>();

    StatusChecker(final Cluster cluster, final int tokenMs) throws IOException {
        this.cluster = cluster;
        this.tokenMs = tokenMs;
        for (final EngineUnderTest engine : cluster.engines()) {
            start(engine);
            start(engine, "status-" + engine.nodeId());
        }
    }

    private void start(final EngineUnderTest engine, final String... arguments) throws IOException {
        probes.add(new ProcessBuilder(engine.onHost(JavaPrograms.command(StatusProbe.class, arguments)))
                .redirectOutput(ProcessBuilder.Redirect.appendTo(output(engine).toFile()))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start());
    }

    private static Path output(final EngineUnderTest engine) {
        return engine.configuration().resolveSibling("status.log");
    }

    /** Waits until every node has said {@code OK} after this call. */
    void awaitOk() {
        // A link that has lost pings counts as degraded until a series of them has been answered.
        final long sinceMs = RingProbe.nowMs();
        for (final EngineUnderTest engine : cluster.engines()) {
            Await.until(
                    "the status OK",
                    () -> lines(engine).anyMatch(line -> line.isOk() && line.startMs() >= sinceMs)
                            ? Optional.empty()
                            : Optional.of("see " + output(engine)),
                    cluster::diagnosis);
        }
    }

    /**
     * Checks the rule, and returns the number of messages that have waited long enough for it to apply.
     *
     * @throws AssertionError if a whole query with the result {@code OK} lies in such a wait
     */
    int check() {
        final List<Line> lines =
                cluster.engines().stream().flatMap(StatusChecker::lines).toList();
        final List<Line> waits = lines.stream()
                .filter(line -> line.isWait() && line.endMs() - line.startMs() > tokenMs / 2)
                .toList();
        for (final Line wait : waits) {
            for (final Line query : lines) {
                if (query.isOk()
                        && query.engine().kind() != EngineKind.COROSYNC
                        && query.startMs() > wait.startMs() + tokenMs / 2
                        && query.endMs() <= wait.endMs()) {
                    throw new AssertionError(query + " during " + wait + "; see " + output(query.engine()));
                }
            }
        }
        return waits.size();
    }

    private static Stream<Line> lines(final EngineUnderTest engine) {
        try {
            return Files.readAllLines(output(engine)).stream()
                    .map(line -> line.split(" ", 3))
                    .filter(words -> words.length == 3)
                    .map(words -> new Line(engine, Long.parseLong(words[0]), Long.parseLong(words[1]), words[2]));
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        probes.forEach(probe -> probe.destroyForcibly().onExit().join());
    }
}
