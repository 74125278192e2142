package org.gatun.bench;

import org.gatun.bench.client.ClientBenchmarkCommand;
import org.gatun.bench.compare.CoordinationBenchmark;
import org.gatun.bench.compare.DurableCommitBenchmark;
import org.gatun.bench.compare.FailoverBenchmark;
import org.gatun.bench.compare.HopBenchmark;
import org.gatun.bench.compare.NetworkBenchmark;
import org.gatun.bench.compare.NetworkScenario;
import org.gatun.bench.compare.ScalabilityBenchmark;
import org.gatun.bench.compare.WritersBenchmark;
import org.gatun.bench.micro.MicrobenchmarkCommand;
import org.gatun.bench.stress.Stress;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The {@code bench} command, which runs end-to-end benchmarks, microbenchmarks and concurrency tests. */
@Command(
        name = "bench",
        description = "Benchmarks Gatun against C corosync, and measures its components.",
        mixinStandardHelpOptions = true,
        subcommands = {
            NetworkBenchmark.class,
            WritersBenchmark.class,
            HopBenchmark.class,
            FailoverBenchmark.class,
            ScalabilityBenchmark.class,
            DurableCommitBenchmark.class,
            CoordinationBenchmark.class,
            ClientBenchmarkCommand.class,
            MicrobenchmarkCommand.class,
            Stress.class
        })
public final class BenchCommand implements Runnable {
    private BenchCommand() {}

    /** Runs one command and exits with its status. */
    public static void main(final String[] args) {
        System.exit(new CommandLine(new BenchCommand())
                .registerConverter(NetworkScenario.class, NetworkScenario::parse)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(args));
    }

    @Override
    public void run() {
        CommandLine.usage(this, System.out);
    }
}
