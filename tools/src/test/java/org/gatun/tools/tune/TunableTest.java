package org.gatun.tools.tune;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TunableTest {
    private static final String SLEEP = "sys/devices/system/cpu/cpu0/cpuidle/";

    @TempDir
    Path root;

    private KernelSettingFiles files;

    private void put(final String file, final String value) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), value + '\n');
    }

    private List<String> notSet() {
        return Tunable.of(files).stream()
                .filter(tunable -> !tunable.isSet())
                .map(Tunable::name)
                .toList();
    }

    private void apply() throws IOException {
        for (final Tunable tunable : Tunable.of(files)) {
            files.set(tunable.missing());
        }
    }

    /** Creates a fake host with four CPUs, the last of which is isolated for the engine. */
    @BeforeEach
    void createHost() throws IOException {
        files = new KernelSettingFiles(root);
        put("sys/devices/system/cpu/online", "0-3");
        put("sys/devices/system/cpu/isolated", "3");
        put(SLEEP + "state0/latency", "2");
        put(SLEEP + "state0/disable", "0");
        put(SLEEP + "state1/latency", "133");
        put(SLEEP + "state1/disable", "0");
        put("sys/devices/system/cpu/cpu0/cpufreq/scaling_governor", "powersave");
        put("proc/sys/net/core/busy_poll", "0");
        put("proc/sys/net/core/busy_read", "0");
        put("proc/sys/kernel/timer_migration", "1");
        put("proc/irq/24/smp_affinity_list", "0-3");
        put("proc/irq/25/smp_affinity_list", "1");
        put("proc/4711/comm", "corosync");
        put("proc/4711/status", "Name:\tcorosync\nVmLck:\t       0 kB");
    }

    @Test
    void shouldApplyOnlyMissingSettings() throws IOException {
        assertEquals(List.of("sleep", "clock", "polling", "timers", "interrupts", "memory"), notSet());
        apply();
        assertEquals(List.of("memory"), notSet());
        assertEquals("0", files.read(SLEEP + "state0/disable"));
        assertEquals("1", files.read(SLEEP + "state1/disable"));
        assertEquals("0-2", files.read("proc/irq/24/smp_affinity_list"));
        assertEquals("1", files.read("proc/irq/25/smp_affinity_list"));
    }

    @Test
    void shouldRestorePreviousValuesOnUndo() throws IOException {
        apply();
        put("proc/sys/net/core/busy_poll", "20");
        apply();
        assertEquals(6, files.undo().restored().size());
        assertEquals("20", files.read("proc/sys/net/core/busy_poll"));
        assertEquals("0", files.read("proc/sys/net/core/busy_read"));
        assertEquals("0-3", files.read("proc/irq/24/smp_affinity_list"));
        assertEquals(List.of(), files.undo().restored());
    }

    @Test
    void shouldNotUndoSettingsModifiedSince() throws IOException {
        apply();
        put("proc/sys/net/core/busy_poll", "200");
        put("proc/sys/net/core/busy_read", "0");
        final KernelSettingFiles.UndoResult undone = files.undo();
        assertEquals(4, undone.restored().size());
        assertEquals(List.of("proc/sys/net/core/busy_poll"), undone.modifiedSince());
        assertEquals("200", files.read("proc/sys/net/core/busy_poll"));
    }

    /** A link to /dev/null simulates a setting that the kernel does not allow to change. */
    @Test
    void shouldCountAndRecordOnlyChangedFiles() throws IOException {
        final Path setting = root.resolve("proc/sys/kernel/timer_migration");
        Files.delete(setting);
        Files.createSymbolicLink(setting, Path.of("/dev/null"));
        assertEquals(0, files.set(Map.of("proc/sys/kernel/timer_migration", "0")));
        assertEquals(1, files.set(Map.of("proc/sys/kernel/timer_migration", "0", "proc/sys/net/core/busy_poll", "50")));
        assertEquals(List.of("proc/sys/net/core/busy_poll=0=50"), Files.readAllLines(root.resolve("run/gatun-tune")));
        Files.delete(setting);
    }

    @Test
    void shouldKeepUndoLogWhenSavingFails() throws IOException {
        apply();
        // A directory at the temporary file's path makes saving the undo log fail.
        Files.createDirectory(root.resolve("run/gatun-tune.new"));
        assertThrows(IOException.class, () -> files.set(Map.of("proc/sys/net/core/busy_poll", "70")));
        assertEquals("50", files.read("proc/sys/net/core/busy_poll"));
        Files.delete(root.resolve("run/gatun-tune.new"));
        assertEquals(6, files.undo().restored().size());
    }

    @Test
    void shouldRequireIsolatedCpusForInterruptAffinity() throws IOException {
        put("sys/devices/system/cpu/isolated", "");
        apply();
        assertEquals(List.of("isolation", "interrupts", "memory"), notSet());
    }

    @Test
    void shouldParseAndFormatCpuLists() {
        for (final String list : List.of("", "0", "0-3", "1,3-5,9")) {
            assertEquals(list, CpuList.list(CpuList.parse(list)));
        }
    }
}
