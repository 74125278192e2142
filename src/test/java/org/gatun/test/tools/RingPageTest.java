package org.gatun.test.tools;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.CommandRunner;
import org.gatun.test.hosts.TestPrerequisite;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Renders the status page of {@code gatun metrics} in a real browser, against Gatun and C corosync. */
@Tag("full")
@Timeout(value = 3, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("busy")
class RingPageTest {
    private static final String XSS_NAME = "<img/src=x/onerror=alert(1)>";
    private static final String XSS_TEXT = "&lt;img/src=x/onerror=alert(1)&gt;";

    /** Opens the page in headless Chromium on an engine's host, and returns the browser's output. */
    private static String browse(final EngineUnderTest engine, final String option) {
        final Path profile = engine.configuration().resolveSibling("browser");
        return CommandRunner.run(
                        engine.host().onHost(chromium(profile, MetricsServerFixture.ADDRESS + "/", option)), "")
                .orThrow()
                .output();
    }

    private static List<String> chromium(final Path profile, final String url, final String option) {
        return List.of(
                "chromium",
                "--headless",
                "--no-sandbox",
                "--disable-gpu",
                "--user-data-dir=" + profile,
                "--window-size=1000,1000",
                "--virtual-time-budget=5000",
                option,
                url);
    }

    @Test
    void shouldKeepLabelsClearOfLinesAndEachOther() throws IOException {
        TestPrerequisite.require(TestPrerequisite.CHROMIUM);
        final Path source = CheckoutPaths.root().resolve("tools/src/main/resources/org/gatun/tools/metrics/page.html");
        final Path page =
                Files.createDirectories(CheckoutPaths.work("page-layout")).resolve("page.html");
        Files.writeString(
                page,
                Files.readString(source)
                        .replace("<head>", "<head><base href=\"" + source.toUri() + "\">")
                        .replace(
                                "</body>",
                                "<script src=\"" + getClass().getResource("page-layout.js") + "\"></script></body>"));
        // The browser gets no network.
        final List<String> command = Stream.concat(
                        Stream.of("unshare", "--net"),
                        chromium(page.resolveSibling("browser"), page.toUri().toString(), "--dump-dom").stream())
                .toList();
        final String dom = CommandRunner.run(command, "").orThrow().output();
        assertTrue(dom.contains("12 layouts, collisions: [], red: circle,circle,rect,rect."), dom);
    }

    @Test
    void shouldDrawTheRing() {
        TestPrerequisite.require(TestPrerequisite.CHROMIUM);
        try (Cluster cluster = new Cluster(
                new EngineMix("GCC"), ClusterSettings.QUICK.withTransport(ClusterTransport.KNET_TWO_LINKS), 104)) {
            cluster.engines()
                    .forEach(engine ->
                            engine.editConfiguration(text -> text.replace("name: node2", "name: " + XSS_NAME)));
            cluster.start();
            cluster.record(1, XSS_NAME);
            cluster.engine(3).kill();
            cluster.awaitRing(List.of(1, 2));
            for (final int id : List.of(1, 2)) {
                final EngineUnderTest engine = cluster.engine(id);
                try (MetricsServerFixture page = new MetricsServerFixture(engine)) {
                    assertTrue(page.text("/ring.json").contains("\"members\":[1,2]"), () -> page.text("/ring.json"));
                    final String dom = browse(engine, "--dump-dom");
                    assertTrue(dom.contains(", 2 of 3 nodes, quorate. As seen from node " + id + "."), dom);
                    assertTrue(dom.contains(">2</td><td class=\"\">" + XSS_TEXT), dom);
                    assertTrue(
                            dom.contains("class=\"WARNING\"") && dom.contains("the ring is missing node3 (3)<time"),
                            dom);
                    assertFalse(dom.contains("<img"), dom);
                    assertTrue(
                            dom.contains("class=\"node missing\"")
                                    && dom.contains("class=\"link UP\"")
                                    && dom.contains("class=\"link DOWN\""),
                            dom);
                    assertTrue(
                            dom.contains("; links of 1 node UNKNOWN<")
                                    && dom.contains(">DOWN</td>")
                                    && dom.contains(">UNKNOWN</td>"),
                            dom);
                    assertTrue(dom.contains(XSS_TEXT + "</td><td class=\"\">" + (id == 1 ? "0" : "UNKNOWN")), dom);
                    browse(engine, "--screenshot=" + engine.configuration().resolveSibling("page.png"));
                }
            }
        }
    }
}
