package org.gatun.test.hosts;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Manages the network namespaces of this JVM. Names are unique across test runs, and a shutdown hook removes the
 * namespaces. The first use also removes those left behind by a killed JVM. Thread-safe.
 */
final class Namespaces {
    private static final String PREFIX = "gatun";
    private static final AtomicInteger NEXT = new AtomicInteger();
    private static final Set<String> CREATED = ConcurrentHashMap.newKeySet();
    private static volatile boolean exiting;

    static {
        removeStale();
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> {
                            exiting = true;
                            CREATED.forEach(Namespaces::remove);
                        },
                        "namespaces-clean-up"));
    }

    private Namespaces() {}

    /** Returns a unique namespace name of the form "gatun-PID-COUNT-ROLE". */
    static String newName(final String role) {
        return PREFIX + "-" + ProcessHandle.current().pid() + "-" + NEXT.incrementAndGet() + "-" + role;
    }

    static void add(final String name) {
        if (exiting) {
            throw new IllegalStateException("the JVM is exiting");
        }
        CREATED.add(name);
        CommandRunner.run("ip", "netns", "add", name).orThrow();
    }

    /** Kills all processes in the namespace, then removes it and its devices. */
    static void remove(final String name) {
        killProcesses(name);
        CommandRunner.run("ip", "netns", "del", name);
        CREATED.remove(name);
    }

    static void killProcesses(final String name) {
        for (final long pid : pids(name)) {
            ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly);
        }
    }

    private static List<Long> pids(final String name) {
        final List<Long> pids = new ArrayList<>();
        final CommandRunner.Result result = CommandRunner.run("ip", "netns", "pids", name);
        if (result.isSuccess()) {
            result.output()
                    .lines()
                    .map(String::strip)
                    .filter(line -> line.matches("[0-9]+"))
                    .map(Long::valueOf)
                    .forEach(pids::add);
        }
        return pids;
    }

    private static void removeStale() {
        final CommandRunner.Result result = CommandRunner.run("ip", "netns", "list");
        if (!result.isSuccess()) {
            return;
        }
        for (final String line : result.output().split("\n")) {
            final String name = line.split(" ")[0];
            final String[] parts = name.split("-");
            if (parts.length == 4
                    && parts[0].equals(PREFIX)
                    && parts[1].matches("[0-9]+")
                    && ProcessHandle.of(Long.parseLong(parts[1])).isEmpty()) {
                remove(name);
            }
        }
    }
}
