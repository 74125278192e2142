package org.gatun.test.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.hosts.CheckoutPaths;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Guards the CPU time of the frequently run tools by its main causes, which do not depend on the machine. */
@Tag("interop")
@Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("busy")
class ToolStartupTest {
    /** Matches a class that is read from a jar, an annotation proxy, or a search of the class path for services. */
    private static final String EXPENSIVE =
            ".*(source: (file:|__dynamic_proxy__)|Initializing 'java/util/ServiceLoader').*";

    @Test
    void shouldRunFromTheAotCacheAlone() {
        try (Cluster cluster = new Cluster(new EngineMix("C"), ClusterSettings.QUICK, 109).start()) {
            for (final String command : List.of("quorumtool -s", "cfgtool -s", "cmapctl totem", "cpgtool -e")) {
                final String[] words = command.split(" ");
                final String log = cluster.engine(1)
                        .run(
                                "env",
                                "GATUN_JAVA_OPTIONS=-Xlog:class+load,class+init",
                                CheckoutPaths.gatun()
                                        .resolveSibling("corosync-" + words[0])
                                        .toString(),
                                words[1])
                        .orThrow()
                        .output();
                assertTrue(
                        log.contains("org.gatun.tools.Main source: shared objects file"), "the AOT cache is not used");
                assertEquals(
                        List.of(),
                        log.lines().filter(line -> line.matches(EXPENSIVE)).toList(),
                        command);
            }
        }
    }
}
