package org.gatun.engine.runtime.loop;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import org.gatun.natives.linux.Epoll;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.ProcessSyscalls;
import org.gatun.natives.linux.Signals;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops the engine on SIGQUIT, which Debian's init script sends. This works only if the JVM was started with the
 * signal's descriptor; otherwise SIGQUIT prints a thread dump. JDK tools also send SIGQUIT to start the attach
 * listener, which in this JVM runs from startup. Stateless.
 */
public final class SigquitHandler {
    private static final Logger LOG = LoggerFactory.getLogger("MAIN");

    private SigquitHandler() {}

    /**
     * Registers the signal's descriptor with a thread's poller.
     *
     * @param owner the owner number to use in that poller
     * @param stop called on that thread
     */
    public static void watch(final Poller poller, final int owner, final Runnable stop) {
        final int quits = Signals.quitEvents();
        poller.owner(owner, (data, events, nowNs) -> {
            if (isToolAttaching()) {
                LOG.warn("A JDK tool cannot attach: the JVM's attach socket was removed from /tmp");
            } else {
                stop.run();
            }
        });
        final int result = quits < 0
                ? quits
                : Epoll.epollCtl(
                        poller.descriptor(),
                        Epoll.EPOLL_CTL_ADD,
                        quits,
                        Epoll.EPOLLIN | Epoll.EPOLLET,
                        (long) owner << Poller.OWNER_SHIFT);
        if (result < 0) {
            LOG.info(
                    "Cannot watch for SIGQUIT, so that signal will not stop the engine: {}",
                    Errno.describe("descriptor " + Signals.SIGQUIT, result));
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
