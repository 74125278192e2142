package org.gatun.tools.admin;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.gatun.client.CsException;
import org.gatun.tools.check.CheckFinding;
import org.gatun.tools.cli.OptionTable;
import org.gatun.tools.cli.Tool;
import org.gatun.tools.cli.ToolFailure;
import org.gatun.tools.health.ClusterHealth;
import org.gatun.tools.observe.EngineSnapshotReader;
import org.gatun.tools.observe.EngineState;

/**
 * Base class of Gatun's own tools. They reject operands that they do not declare, and print advice when the engine is
 * down or hung.
 */
abstract class AdminTool extends Tool {
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(5);

    @Override
    protected final void declare(final OptionTable options) {
        options.noOperands();
        declareOptions(options);
    }

    /** Adds the options and operands of this tool alone. */
    abstract void declareOptions(OptionTable options);

    /** Parses the value of an option that must be between 1 and {@code max}; see {@link #number}. */
    final long positive(final String option, final String text, final long max) {
        return between(option, text, 1, max);
    }

    /** Parses the value of an option that must be between {@code min} and {@code max}; see {@link #number}. */
    final long between(final String option, final String text, final long min, final long max) {
        return number(text, min, max, name() + ": " + option + " must be between " + min + " and " + max);
    }

    /**
     * Returns the local engine's state. Use it also before calls that have no timeout.
     *
     * @throws CsException if the engine is not running, still starting, hung, or denies access
     */
    static EngineState readEngine() throws CsException {
        return readEngine(EngineSnapshotReader.Extra.ALL_KEYS);
    }

    /** Same as {@link #readEngine()}, with other contents. */
    static EngineState readEngine(final EngineSnapshotReader.Extra extra) throws CsException {
        try (EngineSnapshotReader reader = new EngineSnapshotReader(endpoint(), RESPONSE_TIMEOUT, extra)) {
            return reader.read();
        }
    }

    /** Same as {@link #readEngine()}, but empty if no engine is running. */
    static Optional<EngineState> findEngine() throws CsException {
        try {
            return Optional.of(readEngine());
        } catch (final CsException e) {
            if (ToolFailure.isEngineDown(e)) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Prints the title and then the findings, most severe first. */
    final void print(final String whenEmpty, final String title, final List<CheckFinding> findings) {
        output().line(findings.isEmpty() ? whenEmpty : title);
        findings.stream()
                .sorted(Comparator.comparing(CheckFinding::level))
                .forEach(finding -> output().line(finding.line()));
    }

    @Override
    protected final String errorMessage(final CsException e) {
        return switch (e.error()) {
            case TIMEOUT -> ClusterHealth.ENGINE_HUNG;
            case ACCESS -> ClusterHealth.ACCESS_DENIED;
            default -> ToolFailure.isEngineDown(e) ? ClusterHealth.ENGINE_DOWN : super.errorMessage(e);
        };
    }
}
