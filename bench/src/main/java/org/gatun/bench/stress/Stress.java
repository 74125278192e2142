package org.gatun.bench.stress;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.openjdk.jcstress.infra.runners.TestList;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code bench stress}: runs the jcstress tests in {@code target/jcstress}. */
@Command(
        name = "stress",
        mixinStandardHelpOptions = true,
        description = "Runs the jcstress tests of the lock-free structures. Fails on a forbidden outcome.")
public final class Stress implements Callable<Integer> {
    @Parameters(
            arity = "0..1",
            paramLabel = "REGEX",
            description = "Run only the tests whose names match, such as RefCount. Default: all.")
    private String names = ".*";

    @Option(names = "--quick", description = "One JVM configuration and one second per test.")
    private boolean quick;

    @Override
    public Integer call() throws IOException, InterruptedException {
        // In both cases, jcstress would run nothing and succeed.
        if (Runtime.getRuntime().availableProcessors() < 2) {
            System.err.println("bench: the stress tests need two CPUs");
            return 2;
        }
        if (TestList.tests().stream().noneMatch(Pattern.compile(names).asPredicate())) {
            System.err.println("bench: no stress test matches " + names);
            return 2;
        }
        final List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-cp",
                System.getProperty("java.class.path"),
                "org.openjdk.jcstress.Main"));
        command.addAll(List.of("-t", names, "-f", "1", "-fsm", "1", "-iters", "2", "-time", "500", "-sc", "false"));
        // Few states at a time, because one may hold a file descriptor or a queue of 16 MiB.
        command.addAll(List.of("-strideSize", "16", "-strideCount", "2"));
        if (quick) {
            command.addAll(List.of("-jvmArgs", "-XX:+UseSerialGC"));
        }
        final Path directory = Files.createDirectories(Path.of(System.getProperty("gatun.root"), "target", "jcstress"));
        return new ProcessBuilder(command)
                .directory(directory.toFile())
                .inheritIO()
                .start()
                .waitFor();
    }
}
