package org.gatun.tools.admin;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.gatun.client.CsException;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Signals;
import org.gatun.tools.cli.OptionTable;
import org.gatun.tools.cli.ToolFailure;
import org.gatun.tools.health.ClusterHealth;
import org.gatun.tools.observe.EngineSnapshotReader;
import org.gatun.tools.observe.EngineState;
import org.gatun.tools.status.HostIdentity;
import org.gatun.tools.status.RecentChanges;
import org.gatun.tools.status.ScreenRow;
import org.gatun.tools.top.Screen;
import org.gatun.tools.top.TopView;
import picocli.CommandLine.Command;

/** The {@code gatun top} command, which shows a live view of the local engine and its ring in the terminal. */
@Command(
        name = "top",
        description =
                "Shows a live view of the local engine and its ring: the links of all Gatun members, token rotation, "
                        + "traffic, pauses and process groups. The arrow keys scroll, and q quits.")
public final class TopTool extends AdminTool {
    private static final int MAX_SECONDS = 3600;
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    private final CountDownLatch stop = new CountDownLatch(1);
    private final RecentChanges changes = new RecentChanges();
    private EngineState before;
    private String cluster = "";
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
    protected int run() throws CsException, InterruptedException {
        try (EngineSnapshotReader reader =
                new EngineSnapshotReader(endpoint(), TIMEOUT, EngineSnapshotReader.Extra.CLUSTER)) {
            if (isOnce) {
                // Rates are measured over one interval.
                final int width = Screen.size().width();
                readFrame(reader, width);
                Thread.sleep(Duration.ofSeconds(seconds));
                readFrame(reader, width).forEach(row -> output().line(row.text().stripTrailing()));
                return 0;
            }
            if (!Screen.isTerminal()) {
                throw new ToolFailure(name() + ": not a terminal; use --once to print a snapshot");
            }
            // Install the signal handlers before the terminal mode is changed, so that the mode is always restored.
            for (final int signal : new int[] {LinuxAbi.SIGTERM, LinuxAbi.SIGINT, LinuxAbi.SIGHUP}) {
                Signals.handle(signal, number -> stop.countDown());
            }
            try (Screen screen = new Screen(output().out())) {
                Thread.ofPlatform().daemon().name("keys").start(() -> readKeys(screen));
                Thread.ofPlatform().daemon().name("end").start(() -> enforceStopTimeout(screen));
                do {
                    final Screen.Size size = Screen.size();
                    screen.show(nextFrame(reader, size.width()), size);
                } while (!stop.await(seconds, TimeUnit.SECONDS));
            }
            return 0;
        } catch (final IOException e) {
            throw new ToolFailure(name() + ": cannot use the terminal: " + e.getMessage());
        }
    }

    private List<ScreenRow> readFrame(final EngineSnapshotReader reader, final int width) throws CsException {
        final EngineState now = reader.read();
        final Instant time = Instant.now();
        changes.observe(now, time);
        final List<ScreenRow> rows = TopView.of(before == null ? now : before, now, changes.upTo(now), time, width);
        before = now;
        cluster = now.text("totem.cluster_name");
        return rows;
    }

    private List<ScreenRow> nextFrame(final EngineSnapshotReader reader, final int width) {
        try {
            return readFrame(reader, width);
        } catch (final CsException e) {
            before = null;
            return TopView.of(ClusterHealth.ofFailure(e), HostIdentity.read(cluster), Instant.now(), width);
        }
    }

    private void readKeys(final Screen screen) {
        try {
            int key = System.in.read();
            while (key != 'q' && key >= 0) {
                // The escape sequences of the arrow keys end in A and B.
                if (key == 'k' || key == 'A') {
                    screen.scroll(-1);
                } else if (key == 'j' || key == 'B') {
                    screen.scroll(1);
                }
                key = System.in.read();
            }
        } catch (final IOException e) {
            // A lost terminal is treated like the quit key.
        }
        stop.countDown();
    }

    private void enforceStopTimeout(final Screen screen) {
        try {
            stop.await();
            Thread.sleep(STOP_TIMEOUT);
            screen.abandon();
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
