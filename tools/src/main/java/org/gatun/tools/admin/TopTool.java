package org.gatun.tools.admin;

import java.io.IOException;
import java.time.Duration;
import org.gatun.client.CsException;
import org.gatun.natives.linux.Signals;
import org.gatun.tools.cli.OptionTable;
import org.gatun.tools.cli.ToolFailure;
import org.gatun.tools.observe.EngineSnapshotReader;
import org.gatun.tools.top.Screen;
import org.gatun.tools.top.TopRefreshLoop;
import picocli.CommandLine.Command;

/** The {@code gatun top} command, which shows a live view of the local engine and its ring in the terminal. */
@Command(
        name = "top",
        description =
                "Shows a live view of the local engine and its ring: members, link latency and loss, token rotation, "
                        + "traffic, pauses and process groups. Press q to quit.")
public final class TopTool extends AdminTool {
    private static final int MAX_SECONDS = 3600;
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private long seconds = 2;
    private boolean isOnce;

    @Override
    void declareOptions(final OptionTable options) {
        options.value(
                "-s --seconds",
                "<seconds>",
                "Refresh interval. Default: 2.",
                text -> seconds = positive("--seconds", text, MAX_SECONDS));
        options.flag("--once", "Print one snapshot as plain text and exit.", () -> isOnce = true);
    }

    @Override
    protected int run() throws CsException {
        try (EngineSnapshotReader reader =
                new EngineSnapshotReader(endpoint(), TIMEOUT, EngineSnapshotReader.Extra.PROCESS_GROUPS)) {
            final TopRefreshLoop top = new TopRefreshLoop(reader, Duration.ofSeconds(seconds));
            if (isOnce) {
                top.once().forEach(line -> output().line(line.stripTrailing()));
                return 0;
            }
            if (!Screen.isTerminal()) {
                throw new ToolFailure(name() + ": not a terminal; use --once to print a snapshot");
            }
            // Install the signal handlers before the terminal mode is changed, so that the mode is always restored.
            for (final int signal : new int[] {Signals.SIGTERM, Signals.SIGINT, Signals.SIGHUP}) {
                Signals.handle(signal, number -> top.stop());
            }
            try (Screen screen = new Screen(output().out())) {
                top.run(screen);
            }
            return 0;
        } catch (final IOException e) {
            throw new ToolFailure(name() + ": cannot use the terminal: " + e.getMessage());
        }
    }
}
