package org.gatun.tools.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.gatun.engine.runtime.logging.LogCatalogEntry;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostPlatformTest {
    private HostPlatform host;

    @BeforeEach
    void createHost(@TempDir final Path root) {
        host = new HostPlatform(root);
    }

    private Path write(final String name, final String text) throws IOException {
        final Path file = host.root().resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text);
    }

    private Optional<WatchdogLimit> limit() {
        return WatchdogLimit.detect(
                host, device -> device.equals("/dev/good") ? "Timeout (watchdog) : 30\nTimeout (msgwait)  : 60" : "");
    }

    @Test
    void shouldGiveGenericAdviceElsewhere() {
        assertTrue(host.editAdvice().contains("corosync-cfgtool -R"));
        LogCatalogEntry.all().forEach(message -> assertEquals(Optional.empty(), host.adviceFor(message.id())));
        assertEquals(Optional.empty(), limit());
    }

    @Test
    void shouldGiveProxmoxAdviceOnProxmox() throws IOException {
        write("usr/bin/pmxcfs", "");
        assertTrue(host.editAdvice().contains("/etc/pve/corosync.conf"));
        assertFalse(host.editAdvice().contains("corosync-cfgtool"));
        assertEquals(Optional.of(WatchdogLimit.PROXMOX), limit());
        assertEquals(Optional.empty(), host.restartAdvice(), "HA is not armed");
    }

    @Test
    void shouldCoverEveryMessageThatRecommendsEditOrRestart() throws IOException {
        write("usr/bin/pmxcfs", "");
        write("run/watchdog-mux.active", "");
        HostPlatform.EDIT_MESSAGES.forEach(id -> assertNotNull(LogCatalogEntry.byId(id), id));
        HostPlatform.RESTART_MESSAGES.forEach(id -> assertNotNull(LogCatalogEntry.byId(id), id));
        final String remedy =
                "(?i).*(configuration file|correct the file|reload again|set `(totem|resources)|restart th\\w+ engine).*";
        assertEquals(
                List.of(),
                LogCatalogEntry.all().stream()
                        .filter(message -> message.help().matches(remedy))
                        .map(LogCatalogEntry::id)
                        .filter(id -> host.adviceFor(id).isEmpty())
                        .toList());
    }

    @Test
    void shouldWarnOnlyAboutEditedLocalCopy() throws IOException {
        write("usr/bin/pmxcfs", "");
        final Path local = write("etc/corosync/corosync.conf", "a");
        assertEquals(List.of(), host.checkLocalCopy(local), "pmxcfs is stopped");
        write("etc/pve/corosync.conf", "a");
        assertEquals(List.of(), host.checkLocalCopy(local));
        assertEquals(List.of(), host.checkLocalCopy(write("etc/pve/corosync.conf.new", "b")));
        Files.writeString(local, "b");
        assertEquals(
                CheckFinding.Level.WARNING,
                host.checkLocalCopy(local).getFirst().level());
    }

    @ParameterizedTest
    @CsvSource({
        "default, SBD_WATCHDOG_TIMEOUT=7|SBD_WATCHDOG_TIMEOUT=15|#SBD_DEVICE=/dev/good, 15, false",
        "sysconfig, SBD_DEVICE=\"\"|SBD_WATCHDOG_TIMEOUT=\"20s\", 20, false",
        "sysconfig, SBD_OPTS=\"-n node-12 -1 9\"|SBD_WATCHDOG_TIMEOUT=20, 9, false",
        "sysconfig, SBD_DEVICE=\"/dev/bad;/dev/good\"|SBD_WATCHDOG_TIMEOUT=20, 30, false",
        "sysconfig, SBD_DEVICE=/dev/bad|SBD_WATCHDOG_TIMEOUT=20, 5, true",
        "default, SBD_PACEMAKER=yes, 5, true"
    })
    void shouldFindWatchdogTimeoutOfRunningSbd(
            final String directory, final String lines, final long seconds, final boolean isAssumed)
            throws IOException {
        write("etc/" + directory + "/sbd", lines.replace('|', '\n'));
        assertEquals(Optional.empty(), limit(), "sbd is not running");
        write("run/sbd.pid", "1");
        assertEquals(Optional.of(WatchdogLimit.sbd(seconds, isAssumed)), limit());
    }
}
