package org.gatun.tools.tune;

import java.util.BitSet;
import java.util.stream.Collectors;

/** Parses and formats CPU lists in the kernel's syntax, such as {@code 0-2,5}. */
final class CpuList {
    private CpuList() {}

    static BitSet parse(final String list) {
        final BitSet cpus = new BitSet();
        for (final String range : list.strip().split(",")) {
            if (!range.isEmpty()) {
                final String[] ends = range.split("-");
                cpus.set(Integer.parseInt(ends[0]), Integer.parseInt(ends[ends.length - 1]) + 1);
            }
        }
        return cpus;
    }

    static String list(final BitSet cpus) {
        return cpus.stream()
                .filter(first -> first == 0 || !cpus.get(first - 1))
                .mapToObj(first -> {
                    final int last = cpus.nextClearBit(first) - 1;
                    return first == last ? Integer.toString(first) : first + "-" + last;
                })
                .collect(Collectors.joining(","));
    }
}
