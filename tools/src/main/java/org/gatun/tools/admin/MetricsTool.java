package org.gatun.tools.admin;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Signals;
import org.gatun.natives.linux.SystemdNotify;
import org.gatun.tools.cli.OptionTable;
import org.gatun.tools.cli.ToolFailure;
import org.gatun.tools.metrics.MetricsDocGenerator;
import org.gatun.tools.metrics.MetricsServer;
import picocli.CommandLine.Command;

/**
 * The {@code gatun metrics} command, which serves the local engine's metrics to Prometheus, and a status page for its
 * ring.
 */
@Command(
        name = "metrics",
        description = {
            "Exports the metrics of the local Gatun or corosync engine for Prometheus at http://ADDRESS:PORT/metrics, "
                    + "and serves a status page at / and a health check at /health. Runs until it is stopped, and "
                    + "reconnects when the engine restarts."
        })
public final class MetricsTool extends AdminTool {
    /** The default port. It is unregistered, and its last digits are those of corosync's port 5405. */
    private static final int PORT = 19405;

    private static final int PORT_MAX = 65_535;
    /** Timeout for each response of the engine, below Prometheus's default scrape timeout of ten seconds. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private InetSocketAddress address = new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), PORT);

    private boolean isList;

    @Override
    void declareOptions(final OptionTable options) {
        options.value(
                "-l --listen",
                "<address:port>",
                "Listen address. Default: 127.0.0.1:19405. Use [::]:19405 for all addresses. There is no "
                        + "authentication, so restrict access with a firewall.",
                this::listen);
        options.flag(
                "--list",
                "Print all metrics and their source cmap keys as a Markdown list, and exit.",
                () -> isList = true);
    }

    private void listen(final String text) {
        final int colon = text.lastIndexOf(':');
        final long port =
                number(text.substring(colon + 1), 0, PORT_MAX, name() + ": --listen expects ADDRESS:PORT: " + text);
        try {
            address = new InetSocketAddress(
                    InetAddress.ofLiteral(text.substring(0, Math.max(0, colon)).replaceAll("[\\[\\]]", "")),
                    (int) port);
        } catch (final IllegalArgumentException e) {
            throw invalid(name() + ": --listen expects ADDRESS:PORT: " + text);
        }
    }

    @Override
    protected int run() throws InterruptedException {
        if (isList) {
            output().print(MetricsDocGenerator.markdown());
            return 0;
        }
        final CountDownLatch stopRequested = new CountDownLatch(1);
        for (final int signal : new int[] {LinuxAbi.SIGTERM, LinuxAbi.SIGINT}) {
            Signals.handle(signal, number -> stopRequested.countDown());
        }
        try (MetricsServer server = new MetricsServer(address, endpoint(), TIMEOUT, this::log)) {
            log("serving http:/" + server.address() + "/");
            SystemdNotify.fromEnvironment().ready();
            stopRequested.await();
            return 0;
        } catch (final IOException e) {
            throw new ToolFailure(name() + ": cannot listen on " + address + ": " + ToolFailure.reason(e));
        }
    }

    private void log(final String line) {
        output().error(name() + ": " + line);
    }
}
