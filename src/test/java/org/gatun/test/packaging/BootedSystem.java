package org.gatun.test.packaging;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.gatun.test.engines.Await;
import org.gatun.test.hosts.CommandRunner;
import org.gatun.test.hosts.Host;

/**
 * An {@link OverlayRootFilesystem} booted with systemd. It has its own processes and shared memory, and uses the
 * network of a test host. Not thread-safe.
 */
final class BootedSystem implements AutoCloseable {
    /**
     * The boot script. Its inner part runs in the new namespaces and executes systemd, without the capabilities to
     * change the machine's kernel or clock.
     */
    private static final String START = """
        groups=$(mktemp -d) && mount -t cgroup2 cgroup2 "$groups" && group=$groups/gatun-$$ && mkdir "$group" || exit
        sh -c 'echo $$ >"$0/cgroup.procs"; exec unshare -m -C -u -i -p --fork --kill-child sh -c "$@"' "$group" '
          root=$0
          mount -t proc proc "$root/proc" && mount --bind "$root/proc/sys" "$root/proc/sys" && mount -o remount,ro,bind "$root/proc/sys"
          mount -t sysfs -o ro sysfs "$root/sys" && mount -t cgroup2 cgroup2 "$root/sys/fs/cgroup"
          for directory in run tmp dev; do mount -t tmpfs -o mode=755 tmpfs "$root/$directory"; done
          chmod 1777 "$root/tmp"
          for device in null zero full random urandom tty; do touch "$root/dev/$device"; mount --bind "/dev/$device" "$root/dev/$device"; done
          mkdir -m 1777 "$root/dev/shm"; mkdir "$root/dev/pts"; mount -t devpts -o newinstance,ptmxmode=666 devpts "$root/dev/pts"
          ln -s pts/ptmx "$root/dev/ptmx"; ln -s /proc/self/fd "$root/dev/fd"
          exec env -i container=test PATH=/usr/sbin:/usr/bin:/sbin:/bin setpriv --bounding-set=-sys_module,-sys_time,-sys_rawio,-syslog \\
            chroot "$root" /lib/systemd/systemd --system --unit="$1"' "$1" "$2"
        find "$group" -depth -type d -exec rmdir {} +
        umount "$groups"; rmdir "$groups"
        """;

    private final Process process;

    /** Boots the system into a unit and its dependencies, with the given host name. */
    BootedSystem(final OverlayRootFilesystem root, final String unit, final Host host, final String name) {
        try {
            Files.writeString(root.file("/etc/hostname"), name + '\n');
            process = new ProcessBuilder(host.onHost(List.of(
                            "unshare",
                            "-m",
                            "sh",
                            "-c",
                            START,
                            "boot",
                            root.directory().toString(),
                            unit)))
                    .redirectInput(Path.of("/dev/null").toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the system's init process, as seen from outside its PID namespace. */
    Optional<ProcessHandle> initProcess() {
        return process.children().flatMap(ProcessHandle::children).findFirst();
    }

    /** Runs a command inside the system. */
    CommandRunner.Result run(final String... command) {
        final List<String> all = new ArrayList<>(List.of(
                "nsenter",
                "-t",
                initProcess().map(ProcessHandle::pid).orElse(0L).toString(),
                "-a",
                "--root",
                "--wd",
                "env",
                "-i",
                "PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
                "timeout",
                "-k",
                "1",
                "180"));
        all.addAll(List.of(command));
        return CommandRunner.run(all, "", Duration.ofSeconds(190));
    }

    /** Returns a unit's property from {@code systemctl show}. */
    String property(final String unit, final String name) {
        return run("systemctl", "show", "--property=" + name, "--value", unit)
                .output()
                .strip();
    }

    /** Waits until a unit is active, which includes readiness if the unit notifies systemd of it. */
    void awaitActive(final String unit) {
        Await.until(
                unit + " is active",
                () -> {
                    final String state =
                            run("systemctl", "is-active", unit).output().strip();
                    return state.equals("active") ? Optional.empty() : Optional.of(state);
                },
                () -> run("journalctl", "--no-pager", "--lines=100").output());
    }

    @Override
    public void close() {
        initProcess().ifPresent(ProcessHandle::destroyForcibly);
        process.onExit().join();
    }
}
