package org.gatun.test.chaos;

import java.util.List;
import java.util.concurrent.Callable;
import org.gatun.test.engines.Compilers;
import org.gatun.test.engines.EngineKind;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * {@code bin/chaos writes}: runs a {@link WriteCampaign}.
 *
 * <p>Failed trials are kept in {@code src/test/target/work/writes-PID/}. With a quorum device, neither engine promises
 * to lose no write. {@link Compilers} selects the seeds that run with the shipped JVM options.
 */
@Command(
        name = "writes",
        mixinStandardHelpOptions = true,
        description = "Partitions and pauses rings with a writer on each node, and fails if a write that a client"
                + " received with quorum never reaches a majority; needs root.")
final class WritesCommand implements Callable<Integer> {
    private static final int TOKEN_MIN_MS = 200;

    @Spec
    private CommandSpec spec;

    @Option(names = "--engine", paramLabel = "c|gatun", description = "the engine of all nodes: ${DEFAULT-VALUE}")
    private String engine = "gatun";

    @Option(
            names = "--nodes",
            paramLabel = "N",
            split = ",",
            description = "the ring sizes, which the trials take in turn: 3,5,8, or 2,4 with a device")
    private List<Integer> nodes;

    @Option(
            names = "--device",
            paramLabel = "ffsplit|lms",
            description = "add corosync-qnetd; a write is then lost if the side that continues lacks it")
    private NetDevice device;

    @Option(names = "--trials", paramLabel = "K", description = "the number of trials: ${DEFAULT-VALUE}")
    private int trials = 21;

    @Option(names = "--seed", paramLabel = "N", description = "the first seed; by default derived from the clock")
    private long seed = System.currentTimeMillis() / 1000;

    @Option(names = "--token", paramLabel = "MS", description = "the token timeout: ${DEFAULT-VALUE}")
    private int tokenMs = 1000;

    @Option(
            names = "--totem",
            paramLabel = "KEY:VALUE",
            split = ",",
            description = "additional settings for the totem section")
    private List<String> totemLines = List.of();

    @Option(names = "--jobs", paramLabel = "J", description = "run J rings of each size at a time: ${DEFAULT-VALUE}")
    private int jobs = 1;

    @Option(
            names = "--compilers",
            paramLabel = "SHIPPED|C1_ONLY",
            description = "the JVM options of Gatun; by default the seed chooses")
    private Compilers compilers;

    /** Returns the exit status: 1 if a trial lost a write or could not be judged. */
    @Override
    public Integer call() {
        final EngineKind kind = switch (engine) {
            case "c" -> EngineKind.COROSYNC;
            case "gatun" -> EngineKind.GATUN;
            default -> throw new ParameterException(spec.commandLine(), "--engine must be c or gatun");
        };
        if (nodes == null) {
            nodes = device == null ? List.of(3, 5, 8) : List.of(2, 4);
        }
        final int fewest = device == null ? 3 : 2;
        if (trials < 1 || jobs < 1 || tokenMs < TOKEN_MIN_MS || nodes.stream().anyMatch(size -> size < fewest)) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--trials and --jobs must be at least 1, --nodes at least " + fewest + ", and --token at least "
                            + TOKEN_MIN_MS);
        }
        final WriteCampaign campaign = new WriteCampaign(
                kind,
                tokenMs,
                totemLines,
                device,
                compilers == null ? Compilers::ofSeed : _ -> compilers,
                System.out::println);
        try {
            campaign.run(seed, trials, nodes, jobs);
        } finally {
            System.out.print(campaign);
        }
        return campaign.hasPassed() ? 0 : 1;
    }
}
