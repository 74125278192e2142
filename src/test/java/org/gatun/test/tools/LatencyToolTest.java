package org.gatun.test.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.EngineKind;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.CommandRunner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks the figures of {@code gatun latency} against a link with a known delay. The delay is long, so that it outweighs the
 * scheduling delays of a loaded machine.
 */
@Tag("interop")
@Tag("latency")
@Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LatencyToolTest {
    private static final long DELAY_MS = 100;

    static Stream<EngineMix> mixes() {
        return EngineMix.selected("GG", "CC", "GC");
    }

    @ParameterizedTest
    @MethodSource("mixes")
    void shouldMeasureKnownDelay(final EngineMix mix) {
        final ClusterSettings settings = ClusterSettings.DEFAULT
                .withTransport(ClusterTransport.KNET_IPV4)
                .withTokenMs(3000);
        try (Cluster cluster = new Cluster(mix, settings, 98)) {
            cluster.network().setFaults(link -> link.withDelay(TimeUnit.MILLISECONDS.toNanos(DELAY_MS)));
            cluster.start();
            final List<CompletableFuture<String>> outputs = cluster.engines().stream()
                    .map(engine -> CompletableFuture.supplyAsync(() -> measure(engine), Thread.ofPlatform()::start))
                    .toList();
            for (int id = 1; id <= 2; id++) {
                final String output = outputs.get(id - 1).join();
                // A message may wait for one rotation of the token, and with Gatun for an acknowledgement.
                final String own = row(output, mix, id).group("p50");
                assertDelays(0, 4, own, output);
                final Matcher peer = row(output, mix, 3 - id);
                // With C corosync, the request and the reply each wait for the token.
                assertDelays(2, 6, peer.group("p50"), output);
                assertTrue(Double.parseDouble(own) <= Double.parseDouble(peer.group("p50")), output);
                assertDelays(2, 3, peer.group("ping"), output);
            }
        }
    }

    private static String measure(final EngineUnderTest engine) {
        final List<String> command = List.of(CheckoutPaths.gatun().toString(), "latency", "--seconds=1", "--rate=80");
        return CommandRunner.run(engine.onHost(command), "").orThrow().output();
    }

    private static Matcher row(final String output, final EngineMix mix, final int id) {
        final Matcher row = Pattern.compile("(?m)^  node" + id + " \\(" + id
                        + "\\) +(?<engine>\\w+) +\\d+ +(?<p50>[\\d.]+)(?: +\\S+){3}(?:  0: (?<ping>[\\d.]+))?$")
                .matcher(output);
        assertTrue(row.find(), output);
        assertEquals(mix.kind(id) == EngineKind.GATUN ? "Gatun" : "corosync", row.group("engine"), output);
        return row;
    }

    private static void assertDelays(final int min, final int max, final String ms, final String output) {
        final double delays = Double.parseDouble(ms) / DELAY_MS;
        assertTrue(delays > 0 && delays >= min && delays <= max, () -> ms + " ms is out of range in:\n" + output);
    }
}
