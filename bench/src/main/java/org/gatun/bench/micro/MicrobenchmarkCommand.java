package org.gatun.bench.micro;

import java.util.List;
import java.util.concurrent.Callable;
import org.gatun.bench.client.ClientBenchmarkCommand;
import org.openjdk.jmh.profile.GCProfiler;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.ChainedOptionsBuilder;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code bench micro}: runs the JMH benchmarks and reports time and allocated bytes per operation. */
@Command(
        name = "micro",
        mixinStandardHelpOptions = true,
        description = "Runs the JMH microbenchmarks. Times and allocated bytes are per operation.")
public final class MicrobenchmarkCommand implements Callable<Integer> {

    @Parameters(
            arity = "0..*",
            paramLabel = "REGEX",
            description = "Run only the benchmarks whose names match, such as gcmSeal. Default: all.")
    private List<String> names = List.of();

    @Option(names = "--quick", description = "One fork and short iterations: gives only the order of magnitude.")
    private boolean quick;

    @Override
    public Integer call() throws RunnerException {
        ChainedOptionsBuilder options = new OptionsBuilder()
                .addProfiler(GCProfiler.class)
                .exclude(ClientBenchmarkCommand.class.getPackageName())
                .shouldFailOnError(true)
                .jvmArgsAppend(
                        "--sun-misc-unsafe-memory-access=allow",
                        "--enable-native-access=ALL-UNNAMED",
                        "-XX:+UseSerialGC",
                        "-XX:+UseCompactObjectHeaders");
        for (final String name : names) {
            options = options.include(name);
        }
        if (quick) {
            options = options.forks(1)
                    .warmupIterations(2)
                    .warmupTime(TimeValue.milliseconds(300))
                    .measurementIterations(2)
                    .measurementTime(TimeValue.milliseconds(300));
        }
        return new Runner(options.build()).run().isEmpty() ? 1 : 0;
    }
}
