package org.gatun.engine.runtime;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import org.gatun.natives.linux.Epoll;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.Processes;
import org.gatun.natives.linux.Signals;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has SIGQUIT end the engine, as Debian's init script asks for it. Not in a Java VM that was started without the
 * descriptor for it: there it prints the threads. Tools of the JDK send it, too, to have the Java VM listen to them,
 * which it does from the start. Stateless.
 */
final class QuitSignal {
    private static final Logger LOG = LoggerFactory.getLogger("MAIN");

    private QuitSignal() {
    }

    /**
     * Watches for it with the descriptors of a thread.
     *
     * @param owner the number among them that it gets
     * @param stop  called on that thread
     */
    static void watch(final Poller poller, final int owner, final Runnable stop) {
        final int quits = Signals.quitEvents();
        poller.owner(owner, (data, events, nowNs) -> {
            if (isToolAttaching()) {
                LOG.warn("A JDK tool cannot attach: the JVM's attach socket was removed from /tmp");
            } else {
                stop.run();
            }
        });
        final int result = quits < 0 ? quits : Epoll.epollCtl(poller.descriptor(), Epoll.EPOLL_CTL_ADD, quits,
            Epoll.EPOLLIN | Epoll.EPOLLET, (long)owner << Poller.OWNER_SHIFT);
        if (result < 0) {
            LOG.info("Cannot watch for SIGQUIT, so that signal will not stop the engine: {}", Errno.describe("descriptor " + Signals.SIGQUIT, result));
        }
    }

    /** Who sends it for that makes a file first. */
    private static boolean isToolAttaching() {
        final String file = ".attach_pid" + ProcessHandle.current().pid();
        return isOfTool(Path.of("/proc/self/cwd", file)) || isOfTool(Path.of("/tmp", file));
    }

    /**
     * Whether the file is there and its owner may attach: anybody can make one in {@code /tmp}, also as a link to
     * another's.
     */
    static boolean isOfTool(final Path file) {
        try {
            final int owner = (Integer)Files.getAttribute(file, "unix:uid", LinkOption.NOFOLLOW_LINKS);
            return owner == 0 || owner == Processes.geteuid();
        } catch (final IOException e) {
            return false;
        }
    }
}
