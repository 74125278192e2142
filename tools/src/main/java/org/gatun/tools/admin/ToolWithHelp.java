package org.gatun.tools.admin;

import org.gatun.client.CsException;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.tools.check.RunningEngineSnapshot;
import org.gatun.tools.observe.ClusterHealth;
import picocli.CommandLine.Option;

/**
 * Base class for tools that support {@code -h} and {@code --help}, which override all other arguments, and that print
 * advice when the engine is down or hung.
 */
abstract class ToolWithHelp extends Tool {
    @Option(
            names = {"-h", "--help"},
            description = "Show this help.")
    private void help(final boolean isGiven) {
        if (isGiven) {
            exitEarly(this::usage, 0);
        }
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

    @Override
    final String errorMessage(final CsException e) {
        return ToolFailure.isEngineDown(e)
                ? ToolFailure.NO_ENGINE_ADVICE
                : e.error() == CsError.TIMEOUT ? ClusterHealth.ENGINE_HUNG : super.errorMessage(e);
    }
}
