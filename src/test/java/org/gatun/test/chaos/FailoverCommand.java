package org.gatun.test.chaos;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code bin/chaos failover}: shows that a {@link FailoverRing} is stable, and how soon it excludes a dead host.
 *
 * <p>Five engines run under load and 2 % loss, and replace their session keys every seven seconds. Every three seconds
 * there is a reload, a key change, a tool or a full garbage collection, and a scrape of the metrics. Any new ring is a
 * failure. At the end, one host dies silently.
 *
 * <p>The command prints the longest duty cycle, JVM safepoint and token gap, and the time to the survivors' view. It
 * also prints the longest scheduling delay of an idle process with the engines' priority. If that is as long as an
 * engine's pause, the machine had no CPU to give. The command needs real-time scheduling, and no other real-time load.
 * Its five engines share the host and all use C2, so their compilers can cause a new ring in the first half minute.
 */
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
