package org.gatun.test.hosts;

import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.FileSyscalls;
import org.gatun.natives.linux.ProcessSyscalls;

/**
 * A thread of this JVM that runs in a test host's network namespace. Sockets that it creates stay in that namespace,
 * even when other threads use them. Thread-safe.
 */
public final class HostThread implements AutoCloseable {
    private final ExecutorService thread;

    public HostThread(final Host host) {
        thread = Executors.newSingleThreadExecutor(task -> {
            final Thread worker = new Thread(task, "on-" + host.namespace());
            worker.setDaemon(true);
            return worker;
        });
        call(() -> {
            final int fd = Errno.check(
                    "open",
                    FileSyscalls.open("/run/netns/" + host.namespace(), LinuxAbi.O_RDONLY | LinuxAbi.O_CLOEXEC, 0));
            final int rc = ProcessSyscalls.setns(fd, LinuxAbi.CLONE_NEWNET);
            FileSyscalls.close(fd);
            return Errno.check("setns", rc);
        });
    }

    /**
     * Runs an action on this thread and returns its result.
     *
     * @throws IllegalStateException if the action throws, with that exception as the cause
     */
    public <T> T call(final Callable<T> action) {
        try {
            return thread.submit(action).get();
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        } catch (final ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        }
    }

    @Override
    public void close() {
        thread.shutdown();
    }
}
