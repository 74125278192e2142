package org.gatun.test.hosts;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A root file system of Debian 13 with corosync 3.1.9, knet 1.31, pacemaker 3, pcs 0.12 and crmsh 5. Thread-safe. */
public final class Debian13 {
    private static final Duration BOOTSTRAP_TIMEOUT = Duration.ofMinutes(20);

    private Debian13() {}

    /**
     * Returns the root directory. The first call bootstraps it into {@code target/debian13}, which takes minutes, so
     * only tests tagged {@code full} use it. All tests share it and must not modify it.
     */
    public static synchronized Path root() {
        TestPrerequisite.require(TestPrerequisite.ROOT, TestPrerequisite.MMDEBSTRAP);
        final Path script = CheckoutPaths.root().resolve("src/test/resources/org/gatun/test/hosts/build-debian13.sh");
        final Path directory = CheckoutPaths.root().resolve("target/debian13");
        CommandRunner.run(List.of("bash", script.toString(), directory.toString()), "", BOOTSTRAP_TIMEOUT)
                .orThrow();
        return directory.resolve("root");
    }
}
