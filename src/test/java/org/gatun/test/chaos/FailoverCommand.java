package org.gatun.test.chaos;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bin/chaos failover}: shows that a {@link FailoverRing} is stable, and how soon it excludes a dead host. */
@Command(
        name = "failover",
        mixinStandardHelpOptions = true,
        description =
                "Runs five engines with a short token timeout under loss, load, reloads, key changes and tools, and"
                        + " fails on any new ring. Prints the longest pauses, and the time to exclude a dead host; needs root.")
final class FailoverCommand implements Callable<Integer> {
    @Option(names = "--minutes", paramLabel = "N", description = "the time before the host dies: ${DEFAULT-VALUE}")
    private int minutes = 30;

    @Option(names = "--token", paramLabel = "MS", description = "the token timeout: ${DEFAULT-VALUE}")
    private int tokenMs = FailoverRing.TOKEN_MS;

    @Override
    public Integer call() throws IOException {
        try (FailoverRing ring = new FailoverRing(tokenMs, System.out::println)) {
            ring.run(Duration.ofMinutes(minutes));
            ring.killHost();
        } catch (final AssertionError e) {
            System.out.println("FAILED: " + e.getMessage());
            return 1;
        }
        System.out.println("passed");
        return 0;
    }
}
