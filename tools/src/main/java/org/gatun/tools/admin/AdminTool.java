package org.gatun.tools.admin;

import java.util.Comparator;
import java.util.List;
import org.gatun.client.CsException;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.tools.check.CheckFinding;
import org.gatun.tools.check.RunningEngineSnapshot;
import org.gatun.tools.cli.OptionTable;
import org.gatun.tools.cli.Tool;
import org.gatun.tools.cli.ToolFailure;
import org.gatun.tools.observe.ClusterHealth;

/**
 * Base class of Gatun's own tools. They have {@code -h} and {@code --help}, reject operands that they do not declare, and
 * print advice when the engine is down or hung.
 */
abstract class AdminTool extends Tool {
    @Override
    protected final void declare(final OptionTable options) {
        options.flag("-h --help", "Show this help.", this::help);
        options.noOperands();
        declareOptions(options);
    }

    /** Adds the options and operands of this tool alone. */
    abstract void declareOptions(OptionTable options);

    /** Parses the value of an option that must be between 1 and {@code max}; see {@link #number}. */
    final long positive(final String option, final String text, final long max) {
        return number(text, 1, max, name() + ": " + option + " must be between 1 and " + max);
    }

    /**
     * Returns the local engine's endpoint after checking that the engine, if it is running, responds. Use it before
     * calls that have no timeout.
     *
     * @throws CsException with TIMEOUT if the engine is hung
     */
    final IpcEndpoint responsiveEndpoint() throws CsException {
        RunningEngineSnapshot.query(endpoint());
        return endpoint();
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
        return ToolFailure.isEngineDown(e)
                ? ClusterHealth.ENGINE_DOWN
                : e.error() == CsError.TIMEOUT ? ClusterHealth.ENGINE_HUNG : super.errorMessage(e);
    }
}
