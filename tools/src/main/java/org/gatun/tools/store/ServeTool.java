package org.gatun.tools.store;

import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import org.gatun.Gatun;
import org.gatun.GatunException;
import org.gatun.ReplicaOptions;
import org.gatun.ReplicaStatus;
import org.gatun.ReplicaStatus.Phase;
import org.gatun.coordination.StoreServer;
import org.gatun.ipc.api.CsError;
import org.gatun.natives.linux.SystemdNotify;
import org.gatun.tools.cli.OptionTable;
import picocli.CommandLine.Command;

/** The {@code gatun store serve} command. */
@Command(
        description = {
            "Runs this node's server of a store until it is stopped.",
            "It waits for the engine, and survives its restarts. The unit gatun-store@NAME.service runs this command."
        })
final class ServeTool extends ServerTool {
    private static final Path DEFAULT_PARENT = Path.of("/var/lib/gatun-store");
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final Set<Phase> CATCHING_UP = EnumSet.of(Phase.ELECTING, Phase.CATCHING_UP, Phase.TRANSFER_FAILED);

    private String store;
    private ReplicaOptions replica = ReplicaOptions.defaults();

    @Override
    protected void declare(final OptionTable options) {
        super.declare(options);
        options.operand("<name>", "The name of the store.", text -> store = text);
        options.value(
                "--directory",
                "<directory>",
                "This server's directory on a local disk. Its parent must exist. Default: /var/lib/gatun-store/NAME.",
                text -> replica = replica.withDirectory(Path.of(text)));
        options.flag(
                "--replaced-directory",
                "Confirm that this node's former directory is lost for good. Use it for one start only.",
                () -> replica = replica.withReplacedDirectory());
        options.value(
                "--voters",
                "<count>",
                "The number of servers of a new store. Default: the number of configured nodes.",
                text -> replica = replica.withVoterCount((int)
                        number(text, 1, Integer.MAX_VALUE, name() + ": --voters expects a positive number: " + text)));
    }

    @Override
    void serve() throws InterruptedException {
        final Path directory = replica.directory().orElseGet(() -> directoryIn(DEFAULT_PARENT, store));
        final StoreServer.Options options = serverOptions(replica.withDirectory(directory));
        awaitEngine();
        try (Gatun gatun = Gatun.connect();
                StoreServer server = StoreServer.start(gatun, store, options)) {
            ReplicaStatus status = server.replica().status();
            while (CATCHING_UP.contains(status.phase())) {
                Thread.sleep(POLL_INTERVAL);
                status = server.replica().status();
            }
            if (status.phase() != Phase.FAILED) {
                LineLog.info("store " + store + ": serving from " + directory + advice(status));
                // Waiting for a majority would block the start of the first server, and the boot of its host.
                SystemdNotify.fromEnvironment().ready();
            }
            server.awaitClosed();
        }
    }

    private String advice(final ReplicaStatus status) {
        if (status.phase() == Phase.READY) {
            return "";
        }
        return status.stateId() == 0
                ? ", which has no data. If the store is new, start all its servers, and then run \"gatun store create "
                        + store + "\""
                : ", but the store is unavailable: " + status.description();
    }

    private void awaitEngine() throws InterruptedException {
        for (boolean isReported = false; ; Thread.sleep(POLL_INTERVAL)) {
            try {
                Gatun.builder().timeout(Duration.ZERO).connect().close();
                return;
            } catch (final GatunException e) {
                if (e.error() != CsError.LIBRARY && e.error() != CsError.TRY_AGAIN) {
                    throw e;
                }
                if (e.error() == CsError.LIBRARY && !isReported) {
                    isReported = true;
                    LineLog.info("store " + store + ": waiting for the engine of this node to start");
                    // Many hosts do not start their engine at boot, which must complete nevertheless.
                    SystemdNotify.fromEnvironment().ready();
                }
            }
        }
    }
}
