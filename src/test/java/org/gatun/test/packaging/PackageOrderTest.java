package org.gatun.test.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.CommandRunner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Applies every operation in every state of the two packages, and compares the host with a model after each step.
 * No engine runs; {@link SwitchTest} covers that.
 */
@Tag("interop")
@Tag("full")
@Timeout(value = 15, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("busy")
@Tag("packages")
class PackageOrderTest {
    /**
     * Saves time: drops the JVM from Gatun's package, and all unrelated packages from dpkg's database. Gatun's dependencies
     * must stay, or dpkg would not run its triggers.
     */
    private static final String PREPARE = """
        dpkg-deb -R "$0" /run/slim && rm -r /run/slim/usr/lib/gatun/lib/{runtime,*.aot,*.jar}
        dpkg-deb -Znone -b /run/slim /gatun.deb && cp "$1" /corosync.deb
        dpkg --force-depends --purge corosync-notifyd corosync
        dpkg --status base-files $(dpkg-deb -f "$0" Depends | sed 's/([^)]*)//g; s/,//g') >/run/status
        cp /run/status /var/lib/dpkg; : >/var/lib/dpkg/triggers/File
        """;

    private static final String DATA = "/etc/corosync/{corosync.conf,authkey} /var/lib/corosync/ringid_1";
    private static final String DESCRIBE = """
        origin() { if [ ! -e $1 -a ! -L $1 ]; then echo none; elif grep -qi gatun $1; then echo gatun; else echo c; fi; }
        echo $(origin /etc/systemd/system/corosync.service.d/gatun.conf) $(origin /lib/systemd/system/corosync.service) \\
          $(origin /usr/sbin/corosync) $(origin /usr/sbin/corosync-cfgtool)
        """;

    private enum Status {
        PURGED,
        REMOVED,
        INSTALLED
    }

    /** Installing an installed package takes the same path through dpkg as an upgrade. */
    private enum Operation {
        INSTALL_COROSYNC("dpkg --force-depends --force-confold --install /corosync.deb"),
        REMOVE_COROSYNC("dpkg --remove corosync"),
        PURGE_COROSYNC("dpkg --purge corosync"),
        INSTALL_GATUN("dpkg --force-depends --install /gatun.deb"),
        REMOVE_GATUN("dpkg --remove gatun"),
        PURGE_GATUN("dpkg --purge gatun"),
        PURGE_BOTH("dpkg --purge gatun corosync"),
        SWITCH("gatun switch --force"),
        SWITCH_BACK("gatun switch --back");

        private final String command;

        Operation(final String command) {
            this.command = command;
        }
    }

    private record State(Status corosync, Status gatun, boolean isSwitched) {
        boolean succeeds(final Operation operation) {
            return switch (operation) {
                case SWITCH -> gatun == Status.INSTALLED;
                case SWITCH_BACK -> gatun == Status.INSTALLED && corosync == Status.INSTALLED;
                default -> true;
            };
        }

        State after(final Operation operation) {
            return switch (operation) {
                case INSTALL_COROSYNC -> new State(Status.INSTALLED, gatun, isSwitched);
                case REMOVE_COROSYNC -> new State(removed(corosync), gatun, isSwitched);
                case PURGE_COROSYNC -> new State(Status.PURGED, gatun, isSwitched);
                case INSTALL_GATUN ->
                    gatun == Status.INSTALLED
                            ? this
                            : new State(corosync, Status.INSTALLED, corosync != Status.INSTALLED);
                case REMOVE_GATUN -> new State(corosync, removed(gatun), /* isSwitched= */ false);
                case PURGE_GATUN -> new State(corosync, Status.PURGED, /* isSwitched= */ false);
                case PURGE_BOTH -> new State(Status.PURGED, Status.PURGED, /* isSwitched= */ false);
                case SWITCH, SWITCH_BACK ->
                    succeeds(operation) ? new State(corosync, gatun, operation == Operation.SWITCH) : this;
            };
        }

        private static Status removed(final Status status) {
            return status == Status.INSTALLED ? Status.REMOVED : status;
        }

        /** Returns the expected origins of the drop-in, the unit, the engine's command and a tool. */
        String description() {
            final String dropIn = isSwitched ? "gatun" : "none";
            return dropIn + (" " + (corosync == Status.INSTALLED ? "c" : dropIn)).repeat(3);
        }
    }

    private record Transition(State from, Operation operation) {}

    /** Returns the first step of the shortest path to a transition that is not covered yet. */
    private static Optional<Operation> next(final State start, final Set<Transition> covered) {
        final Map<State, Operation> firstSteps = new HashMap<>();
        final Queue<State> queue = new ArrayDeque<>(List.of(start));
        while (!queue.isEmpty()) {
            final State state = queue.remove();
            for (final Operation operation : Operation.values()) {
                final Operation first = state.equals(start) ? operation : firstSteps.get(state);
                if (!covered.contains(new Transition(state, operation))) {
                    return Optional.of(first);
                }
                if (firstSteps.putIfAbsent(state.after(operation), first) == null) {
                    queue.add(state.after(operation));
                }
            }
        }
        return Optional.empty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"debian", "proxmox"})
    void shouldKeepTheClusterDataInEveryOrder(final String layout) {
        PackageTest.require();
        final Path directory = CheckoutPaths.work("package-order/packages");
        final String debian =
                DebianPackageBuilder.repackInstalled(directory, "corosync").getFirst();
        final String corosync = layout.equals("debian") ? debian : DebianPackageBuilder.withProxmoxLayout(debian);
        try (OverlayRootFilesystem root = new OverlayRootFilesystem("package-order-" + layout)) {
            root.run("bash", "-ec", PREPARE, DebianPackageBuilder.shared(), corosync)
                    .orThrow();
            final Set<Transition> covered = new HashSet<>();
            final List<Operation> history = new ArrayList<>();
            State state = new State(Status.PURGED, Status.PURGED, /* isSwitched= */ false);
            for (Optional<Operation> next = next(state, covered); next.isPresent(); next = next(state, covered)) {
                history.add(next.get());
                assertStep(root, state, history);
                covered.add(new Transition(state, next.get()));
                state = state.after(next.get());
            }
            // Three states of corosync, and four of Gatun including "switched".
            assertEquals(3 * 4 * Operation.values().length, covered.size());
            assertRemovalKeepsTheEncryption(root);
        }
    }

    /** Gatun encrypts with a file that says nothing about it, and this C corosync would not. */
    private static void assertRemovalKeepsTheEncryption(final OverlayRootFilesystem root) {
        for (final Operation operation :
                List.of(Operation.INSTALL_COROSYNC, Operation.INSTALL_GATUN, Operation.SWITCH)) {
            root.run("bash", "-ec", operation.command).orThrow();
        }
        root.run("sed", "-i", "/secauth/d", "/etc/corosync/corosync.conf").orThrow();
        final CommandRunner.Result removal = root.run("bash", "-ec", Operation.REMOVE_GATUN.command);
        assertFalse(removal.isSuccess(), removal::output);
        assertTrue(removal.output().contains("put \"secauth: on\" in the totem section"), removal::output);
        assertEquals(
                new State(Status.INSTALLED, Status.INSTALLED, /* isSwitched= */ true).description(),
                root.run("bash", "-c", DESCRIBE).output().strip());
    }

    private static void assertStep(final OverlayRootFilesystem root, final State state, final List<Operation> history) {
        final Operation operation = history.getLast();
        // New files for each step reveal a stale backup.
        final String content = "# step " + history.size() + "\ntotem {\n    secauth: on\n}\n";
        final CommandRunner.Result result = root.run(
                "bash",
                "-ec",
                "for file in " + DATA + "; do printf \"$0\" | install -Dm600 /dev/stdin $file; done; "
                        + operation.command,
                content);
        final String context = operation + " in " + state + ": " + result.output() + history;
        assertEquals(state.succeeds(operation), result.isSuccess(), context);
        final String found = root.run("bash", "-c", DESCRIBE + "cat " + DATA).output();
        assertEquals(
                state.after(operation).description(), found.lines().findFirst().orElseThrow(), context);
        // Without Gatun, purging corosync deletes the data, as it always has.
        final boolean purgesCorosync =
                state.corosync != Status.PURGED && state.after(operation).corosync == Status.PURGED;
        if (state.gatun == Status.INSTALLED || !purgesCorosync) {
            assertTrue(found.endsWith(content.repeat(3)), found + context);
        }
    }
}
