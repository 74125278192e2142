package org.gatun.tools.tune;

import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Predicate;

/**
 * A host setting that affects latency, with its current state. Immutable.
 *
 * @param benefit a sentence that describes the setting's effect
 * @param missing the files that need to change, mapped to their desired values
 * @param manualSteps instructions if the setting cannot be applied by writing files, or else {@code null}
 */
public record Tunable(String name, String benefit, Map<String, String> missing, String manualSteps) {
    private static final int SHALLOW_US = 10;
    private static final String BUSY_POLL_US = "50";
    private static final String ISOLATED = "sys/devices/system/cpu/isolated";
    private static final String ONLINE = "sys/devices/system/cpu/online";
    private static final String NO_CARD =
            "give the engine a link on a physical network card, and run this command as root";

    /**
     * Returns all tunables with their current state on this host.
     *
     * @param cards the network cards that carry the ring; empty if there are none or they are unknown
     */
    public static List<Tunable> of(final KernelSettingFiles files, final List<NetworkCard> cards) {
        final BitSet isolated = cpus(files, ISOLATED);
        final Tunable affinity = affinity(files, cards, isolated);
        return List.of(
                files(
                        files,
                        "sleep",
                        "Idle CPUs wake up within " + SHALLOW_US + " us: deeper idle states are disabled.",
                        "sys/devices/system/cpu/cpu*/cpuidle/state*/disable",
                        "1",
                        file -> isDeep(files.read(file.replace("disable", "latency")))),
                files(
                        files,
                        "clock",
                        "CPUs run at their highest frequency, even under light load.",
                        "sys/devices/system/cpu/cpu*/cpufreq/scaling_governor",
                        "performance",
                        file -> true),
                files(
                        files,
                        "polling",
                        "A thread that waits for a packet busy-polls the network card for " + BUSY_POLL_US
                                + " us before it sleeps.",
                        "proc/sys/net/core/busy_*",
                        BUSY_POLL_US,
                        file -> true),
                files(
                        files,
                        "timers",
                        "Timers do not migrate between CPUs.",
                        "proc/sys/kernel/timer_migration",
                        "0",
                        file -> true),
                isolation(isolated),
                interrupts(files, isolated, affinity.missing().keySet()),
                affinity,
                coalescing(files, cards),
                lockedMemory(files));
    }

    /** Returns true if the setting is fully applied. */
    public boolean isSet() {
        return missing.isEmpty() && manualSteps == null;
    }

    private static Tunable files(
            final KernelSettingFiles files,
            final String name,
            final String benefit,
            final String pattern,
            final String value,
            final Predicate<String> filter) {
        final Map<String, String> missing = new LinkedHashMap<>();
        final List<String> found = files.find(pattern);
        found.stream()
                .filter(filter)
                .filter(file -> !value.equals(files.read(file)))
                .forEach(file -> missing.put(file, value));
        return new Tunable(
                name,
                benefit,
                missing,
                found.isEmpty() ? "configure the hypervisor host; there is nothing to set in this guest" : null);
    }

    private static boolean isDeep(final String latency) {
        return latency != null && Integer.parseInt(latency) > SHALLOW_US;
    }

    private static BitSet cpus(final KernelSettingFiles files, final String file) {
        final String list = files.read(file);
        return CpuList.parse(list == null ? "" : list);
    }

    private static Tunable isolation(final BitSet isolated) {
        return new Tunable(
                "isolation",
                "No other process runs on the engine's CPUs.",
                Map.of(),
                isolated.isEmpty() ? "boot with isolcpus=N and set CPUAffinity=N in the engine's unit" : null);
    }

    /** Skips the files of another tunable, because a second change would replace the old value in the undo log. */
    private static Tunable interrupts(
            final KernelSettingFiles files, final BitSet isolated, final Set<String> skipped) {
        final Map<String, String> missing = new LinkedHashMap<>();
        final BitSet others = cpus(files, ONLINE);
        others.andNot(isolated);
        for (final String file : files.find("proc/irq/*/smp_affinity_list")) {
            if (!others.isEmpty() && cpus(files, file).intersects(isolated) && !skipped.contains(file)) {
                missing.put(file, CpuList.list(others));
            }
        }
        return new Tunable(
                "interrupts",
                "Devices do not interrupt isolated CPUs.",
                missing,
                isolated.isEmpty() ? "isolate CPUs first" : null);
    }

    private static Tunable affinity(
            final KernelSettingFiles files, final List<NetworkCard> cards, final BitSet isolated) {
        final Map<String, String> missing = new LinkedHashMap<>();
        for (final NetworkCard card : cards) {
            final BitSet local = cpus(files, card.pciDevice() + "/local_cpulist");
            local.and(cpus(files, ONLINE));
            local.andNot(isolated);
            for (final String interrupt : files.list(card.pciDevice() + "/msi_irqs")) {
                final String file = "proc/irq/" + interrupt + "/smp_affinity_list";
                final BitSet remote = cpus(files, file);
                remote.and(cpus(files, ONLINE));
                remote.andNot(local);
                if (!local.isEmpty() && !remote.isEmpty()) {
                    missing.put(file, CpuList.list(local));
                }
            }
        }
        return new Tunable(
                "affinity",
                "The ring's network cards interrupt only CPUs of their own NUMA node that are not isolated.",
                missing,
                cards.isEmpty() ? NO_CARD : null);
    }

    private static Tunable coalescing(final KernelSettingFiles files, final List<NetworkCard> cards) {
        final Map<String, String> missing = new LinkedHashMap<>();
        final StringJoiner steps = new StringJoiner("; ").setEmptyValue(cards.isEmpty() ? NO_CARD : "");
        for (final NetworkCard card : cards) {
            for (final String name : List.of("napi_defer_hard_irqs", "gro_flush_timeout")) {
                final String file = card.directory() + '/' + name;
                if (files.has(file, "[1-9].*")) {
                    missing.put(file, "0");
                }
            }
            card.coalescingStep().ifPresent(steps::add);
        }
        return new Tunable(
                "coalescing",
                "Neither the ring's network cards nor the kernel delay a packet to save interrupts.",
                missing,
                steps.length() == 0 ? null : steps.toString());
    }

    private static Tunable lockedMemory(final KernelSettingFiles files) {
        boolean isLocked = true;
        for (final String file : files.find("proc/*/comm")) {
            if ("corosync".equals(files.read(file))) {
                isLocked &= files.has(file.replace("comm", "status"), "VmLck:\\s+[1-9].*");
            }
        }
        return new Tunable(
                "memory",
                "The engine's memory is locked and never swapped out.",
                Map.of(),
                isLocked ? null : "set LimitMEMLOCK=infinity in the engine's unit and restart it");
    }
}
