package org.gatun.tools.admin;

import org.gatun.client.CsException;
import org.gatun.ipc.IpcEndpoint;
import org.gatun.ipc.message.CsError;
import org.gatun.tools.check.RunningEngine;
import picocli.CommandLine.Option;

/**
 * A tool that says what to do without an engine, and how it is used for {@code -h} and {@code --help}, whatever else is
 * on the command line.
 */
abstract class HelpfulTool extends Tool {
    private static final String HANGING = "the local engine is not responding: its process exists, but is hung "
        + "or suspended";

    @Option(names = {"-h", "--help"}, description = "Show this help.")
    private void help(final boolean isGiven) {
        if (isGiven) {
            decide(this::usage, 0);
        }
    }

    /**
     * The engine of this host, for what waits as long as it takes. If one runs, it has just answered.
     *
     * @throws CsException TIMEOUT = it hangs
     */
    final IpcEndpoint answeringEndpoint() throws CsException {
        RunningEngine.ask(endpoint());
        return endpoint();
    }

    @Override
    final String explain(final CsException e) {
        return ToolFailure.isWithoutEngine(e) ? ToolFailure.WITHOUT_ENGINE
            : e.error() == CsError.TIMEOUT ? HANGING : super.explain(e);
    }
}
