package org.gatun.test.packaging;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.CommandRunner;
import org.gatun.test.hosts.SmallDisk;

/**
 * A disposable copy-on-write overlay of this machine's root file system, for installing packages. Changes are kept in
 * memory and discarded by {@link #close}. No services are started in it. Not thread-safe.
 */
final class OverlayRootFilesystem implements AutoCloseable {
    private static final int SIZE_KIB = 1 << 20;
    /**
     * Script that executes a command chrooted into its first argument. Its mounts are visible only to that process and
     * its children.
     */
    private static final String ENTER = """
        root=$1; shift
        mount --rbind /proc "$root/proc" && mount --rbind /dev "$root/dev" && mount --rbind /sys "$root/sys" && mount -t tmpfs tmpfs "$root/run" \\
          && mkdir -p "$root%1$s" && mount --bind "%1$s" "$root%1$s" && exec chroot "$root" "$@"
        """.formatted(CheckoutPaths.work(""));

    /**
     * Script that disables service starts and man-db updates, and removes the preset conffile answers that dpkg has in
     * containers.
     */
    private static final String PREPARE = """
        printf '#!/bin/sh\\nexit 101\\n' >/usr/sbin/policy-rc.d && chmod 755 /usr/sbin/policy-rc.d && rm -f /var/lib/man-db/auto-update &&
          find /etc/dpkg -type f -exec sed -i /force-conf/d {} +
        """;

    private final SmallDisk disk;
    private final Path changes;
    private final Path root;

    OverlayRootFilesystem(final String name) {
        this(name, Path.of("/"));
    }

    /** Creates an overlay of another root file system than this machine's. */
    OverlayRootFilesystem(final String name, final Path base) {
        final Path directory = CheckoutPaths.work(name);
        disk = new SmallDisk(directory, SIZE_KIB);
        try {
            root = Files.createDirectory(disk.directory().resolve("root"));
            changes = mountCopy(base, root, "changes");
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        run("sh", "-c", PREPARE).orThrow();
    }

    /** Bind-mounts a directory of this machine into the root. */
    void mount(final Path directory, final String name) {
        try {
            CommandRunner.run(
                            "mount",
                            "--bind",
                            directory.toString(),
                            Files.createDirectories(file(name)).toString())
                    .orThrow();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Mounts a copy-on-write copy of a directory of this machine into the root. */
    void mountCopy(final Path directory, final String name) {
        try {
            mountCopy(directory, Files.createDirectories(file(name)), "copy");
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Mounts an overlay and returns its upper directory, which holds the changes. The device name serves only to
     * identify the mount in listings.
     */
    private Path mountCopy(final Path directory, final Path at, final String name) throws IOException {
        final Path upper = Files.createDirectory(disk.directory().resolve(name));
        final Path work = Files.createDirectory(disk.directory().resolve(name + "-work"));
        CommandRunner.run(
                        "mount",
                        "-t",
                        "overlay",
                        "system-root",
                        "-o",
                        "lowerdir=" + directory + ",upperdir=" + upper + ",workdir=" + work,
                        at.toString())
                .orThrow();
        return upper;
    }

    /** Returns the root directory, as seen from outside. */
    Path directory() {
        return root;
    }

    /** Resolves an absolute path inside the root to a path that this process can use. */
    Path file(final String name) {
        return root.resolve(name.substring(1));
    }

    /** Returns the directory of the files that were added or modified. */
    Path changes() {
        return changes;
    }

    /** Runs a command inside the root. It gets its own PID namespace, because package scripts kill services by name. */
    CommandRunner.Result run(final String... command) {
        return CommandRunner.run(chrootCommand(List.of("unshare", "-m", "--pid", "--fork", "--mount-proc"), command)
                .toArray(String[]::new));
    }

    /** Wraps a command so that it runs inside the root, in the machine's PID namespace and without forking. */
    String[] command(final String... command) {
        return chrootCommand(List.of("unshare", "-m"), command).toArray(String[]::new);
    }

    /**
     * Returns a wrapper for {@link org.gatun.test.engines.EngineUnderTest#setWrapper} that runs the given program of
     * the root instead of the machine's.
     */
    String[] wrapperFor(final String program) {
        return new String[] {"sh", "-c", "shift; set -- " + root + " " + program + " \"$@\"; " + ENTER, "enter"};
    }

    private List<String> chrootCommand(final List<String> namespaces, final String... command) {
        final List<String> all = new ArrayList<>(namespaces);
        all.addAll(List.of("sh", "-c", ENTER, "enter", root.toString()));
        all.addAll(List.of(command));
        return all;
    }

    @Override
    public void close() {
        CommandRunner.run("umount", "-l", root.toString());
        disk.close();
    }
}
