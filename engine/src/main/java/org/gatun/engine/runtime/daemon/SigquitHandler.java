package org.gatun.engine.runtime.daemon;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.gatun.engine.log.Loggers;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.ProcessSyscalls;
import org.gatun.natives.linux.Signals;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops the engine on SIGQUIT, which Debian's init script sends. JDK tools also send SIGQUIT, to start the attach
 * listener, which in this JVM runs from startup. Confined to the signal thread.
 */
final class SigquitHandler {
    private static final Logger LOG = LoggerFactory.getLogger(Loggers.name("MAIN"));

    /**
     * How long SIGQUIT is ignored after a tool's. A tool repeats the signal at intervals of up to 1.4 s, and deletes its
     * marker file right after the last one.
     */
    private static final long ATTACH_GRACE_NS = TimeUnit.SECONDS.toNanos(3);

    private long graceEndNs = System.nanoTime();

    private SigquitHandler() {}

    /** Installs the handler, which calls {@code stop} on the signal thread. */
    static void install(final Runnable stop) {
        final SigquitHandler handler = new SigquitHandler();
        Signals.handleAlways(LinuxAbi.SIGQUIT, signal -> handler.onSignal(stop));
    }

    private void onSignal(final Runnable stop) {
        if (isToolAttaching()) {
            graceEndNs = System.nanoTime() + ATTACH_GRACE_NS;
        }
        if (System.nanoTime() - graceEndNs < 0) {
            LOG.warn("A JDK tool cannot attach: the JVM's attach socket was removed from /tmp");
        } else {
            stop.run();
        }
    }

    /** Returns whether a JDK tool is attaching. Such tools create a marker file before sending SIGQUIT. */
    private static boolean isToolAttaching() {
        final String file = ".attach_pid" + ProcessHandle.current().pid();
        return isTrustedAttachFile(Path.of("/proc/self/cwd", file)) || isTrustedAttachFile(Path.of("/tmp", file));
    }

    /**
     * Returns whether the file exists and its owner may attach. Anyone can create a file in {@code /tmp}, including a
     * symlink to another user's file.
     */
    static boolean isTrustedAttachFile(final Path file) {
        try {
            final int owner = (Integer) Files.getAttribute(file, "unix:uid", LinkOption.NOFOLLOW_LINKS);
            return owner == 0 || owner == ProcessSyscalls.geteuid();
        } catch (final IOException e) {
            return false;
        }
    }
}
