package org.gatun.bench;

import org.gatun.bench.compare.Compare;
import org.gatun.bench.compare.Failover;
import org.gatun.bench.compare.Local;
import org.gatun.bench.compare.Scale;
import org.gatun.bench.micro.Micro;
import org.gatun.bench.stress.Stress;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The {@code bench} command, which runs end-to-end benchmarks, microbenchmarks and concurrency tests. */
@Command(
        name = "bench",
        description = "Benchmarks Gatun against C corosync, and its components against " + "baselines.",
        mixinStandardHelpOptions = true,
        subcommands = {Compare.class, Failover.class, Scale.class, Local.class, Micro.class, Stress.class})
public final class Bench implements Runnable {
    private Bench() {}

    /** Runs one command and exits with its status. */
    public static void main(final String[] args) {
        System.exit(new CommandLine(new Bench())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(args));
    }

    @Override
    public void run() {
        CommandLine.usage(this, System.out);
    }
}
