package org.gatun.test.engines;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The engine of each node in a cluster, as one letter per node starting with node 1. For example, "GCC" is one Gatun
 * and two C corosync nodes. L is Gatun using libknet.
 */
public record EngineMix(String letters) {
    /** The Gatun variants by letter, each with the setting that selects it. */
    private static final Map<Character, String> GATUN_VARIANTS = Map.of('L', "knet_implementation: libknet");

    /** Validates the letters. */
    public EngineMix {
        letters.chars().forEach(letter -> kindOf((char) letter));
    }

    private static EngineKind kindOf(final char letter) {
        return GATUN_VARIANTS.containsKey(letter) ? EngineKind.GATUN : EngineKind.ofLetter(letter);
    }

    public int size() {
        return letters.length();
    }

    public EngineKind kind(final int nodeId) {
        return kindOf(letters.charAt(nodeId - 1));
    }

    /** Returns the node's {@code gatun} configuration section, or an empty string if it needs none. */
    String gatunSection(final int nodeId) {
        final String line = GATUN_VARIANTS.get(letters.charAt(nodeId - 1));
        return line == null ? "" : "gatun {\n    " + line + "\n}\n";
    }

    public List<Integer> nodeIds() {
        final List<Integer> ids = new ArrayList<>();
        for (int id = 1; id <= size(); id++) {
            ids.add(id);
        }
        return ids;
    }

    /**
     * Returns the mixes to run a scenario with: {@code defaults}, or, if the system property {@code gatun.mixes} lists
     * mixes ("CCC,GCC"), those of the same size.
     */
    public static Stream<EngineMix> selected(final String... defaults) {
        final String property = System.getProperty("gatun.mixes", "");
        if (property.isBlank()) {
            return Stream.of(defaults).map(EngineMix::new);
        }
        final int size = defaults[0].length();
        return Arrays.stream(property.split(","))
                .map(String::strip)
                .filter(m -> m.length() == size)
                .map(EngineMix::new);
    }

    @Override
    public String toString() {
        return letters;
    }
}
