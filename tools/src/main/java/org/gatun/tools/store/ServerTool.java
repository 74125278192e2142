package org.gatun.tools.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.gatun.GatunException;
import org.gatun.ReplicaOptions;
import org.gatun.coordination.StoreServer;
import org.gatun.coordination.server.ServerAgent;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Signals;
import org.gatun.tools.cli.OptionTable;
import org.gatun.tools.cli.ToolFailure;

/** Base class of the tools that run servers until SIGTERM, SIGINT or SIGHUP. */
abstract class ServerTool extends StoreTool {
    /** With this property, the launcher {@code bin/gatun} asks for the heap that the quota needs, in MiB. */
    private static final String PRINT_HEAP = "gatun.printHeap";

    private static final int MIB = 1 << 20;
    private static final Pattern SIZE =
            Pattern.compile("([1-9][0-9]{0,8})(?:([KMG])(?:iB)?)?", Pattern.CASE_INSENSITIVE);

    private Optional<Long> quotaBytes = Optional.empty();
    private Optional<Duration> lease = Optional.empty();
    private volatile boolean isStopRequested;

    @Override
    protected void declare(final OptionTable options) {
        super.declare(options);
        options.value(
                "--quota",
                "<size>",
                "The size beyond which writes fail, such as 64M or 2G. Default: 256M. The heap may grow to four times the quota, or to 1G if that is more.",
                text -> quotaBytes = Optional.of(bytes(text)));
        options.value(
                "--lease",
                "<duration>",
                "How long a silent process keeps its locks, such as 30s. The default follows the ring's timeouts.",
                text -> lease = Optional.of(duration("--lease", text)));
    }

    private long bytes(final String text) {
        final Matcher matcher = SIZE.matcher(text);
        if (!matcher.matches()) {
            throw failure(EXIT_USAGE, "--quota expects a size such as 500K, 64M or 2G: " + text);
        }
        final int power = matcher.group(2) == null
                ? 0
                : 1 + "KMG".indexOf(matcher.group(2).toUpperCase(Locale.ROOT));
        return Long.parseLong(matcher.group(1)) << (10 * power);
    }

    final StoreServer.Options serverOptions(final ReplicaOptions replica) {
        final StoreServer.Options defaults = StoreServer.Options.of(replica);
        final StoreServer.Options limited = quotaBytes.map(defaults::withQuota).orElse(defaults);
        return lease.map(limited::withLease).orElse(limited);
    }

    /** Returns the directory of a store among others, and creates the parent. */
    final Path directoryIn(final Path parent, final String store) {
        if (store.contains("/") || store.matches("\\.{0,2}")) {
            throw failure(EXIT_USAGE, "the name of the store is not that of a directory: " + store);
        }
        try {
            return Files.createDirectories(parent).resolve(store);
        } catch (final IOException e) {
            throw failure(
                    1, "cannot create " + parent + ": " + ToolFailure.reason(e) + ". Choose another with --directory");
        }
    }

    /** Serves until the thread is interrupted or a server stops. */
    abstract void serve() throws InterruptedException;

    @Override
    final void perform() {
        if (Boolean.getBoolean(PRINT_HEAP)) {
            output().line(Long.toString(Math.ceilDiv(ServerAgent.HEAP_PER_QUOTA * quotaBytes.orElse(0L), MIB)));
            return;
        }
        LineLog.install();
        final Thread main = Thread.currentThread();
        for (final int signal : new int[] {LinuxAbi.SIGTERM, LinuxAbi.SIGINT, LinuxAbi.SIGHUP}) {
            Signals.handle(signal, number -> {
                isStopRequested = true;
                main.interrupt();
            });
        }
        try {
            serve();
        } catch (final GatunException e) {
            if (!isStopRequested) {
                throw e;
            }
        } catch (final InterruptedException e) {
            // Only a signal interrupts this thread.
        }
        if (!isStopRequested) {
            throw failure(1, "the server has stopped; see its log");
        }
        LineLog.info("stopped");
    }
}
