package org.gatun.test.engines;

import java.nio.file.Path;
import java.util.List;
import org.gatun.test.hosts.Host;

/** A test engine that runs {@code gatund} from a runtime image, by default this checkout's. */
final class GatundEngine extends EngineUnderTest {
    GatundEngine(final Host host, final Path configuration, final Path directory) {
        super(EngineKind.GATUN, host, configuration, directory);
    }

    @Override
    List<String> command(final Path configurationFile) {
        return List.of(image().resolve("sbin/gatund").toString(), "-f", "-c", configurationFile.toString());
    }
}
