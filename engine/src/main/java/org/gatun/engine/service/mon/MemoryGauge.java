package org.gatun.engine.service.mon;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.parser.LenientNumberParser;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Measures used memory plus swap as an integer percentage. The page cache counts as free. */
final class MemoryGauge implements ResourceGauge {
    private static final Logger LOGGER = LoggerFactory.getLogger("MON");
    private static final int PER_CENT = 100;

    private final Path file;

    /**
     * Creates the gauge.
     *
     * @param file {@code /proc/meminfo}, or a substitute in tests
     */
    MemoryGauge(final Path file) {
        this.file = file;
    }

    @Override
    public String name() {
        return "memory_used";
    }

    @Override
    public ConfigValue initial() {
        return ConfigValue.ofI32(0);
    }

    @Override
    public double measure() {
        long total = 0;
        long free = 0;
        try {
            for (final String line : Files.readAllLines(file)) {
                final String[] words = line.split("\\s+");
                switch (words[0]) {
                    case "MemTotal:", "SwapTotal:" -> total += Long.parseLong(words[1]);
                    case "MemFree:", "Cached:", "SwapFree:" -> free += Long.parseLong(words[1]);
                    default -> {}
                }
            }
        } catch (final IOException | NumberFormatException | ArrayIndexOutOfBoundsException e) {
            LOGGER.error("Unable to get memory stats: {}", e.toString());
            return -1;
        }
        // Integer division, because the limit is an integer.
        return total <= 0 ? -1 : (total - free) * PER_CENT / total;
    }

    @Override
    public ConfigValue current(final double measured) {
        return ConfigValue.ofU32((long) measured);
    }

    @Override
    public OptionalDouble limit(final String text) {
        final OptionalLong number = LenientNumberParser.integer(text);
        return number.isPresent() ? OptionalDouble.of((int) number.getAsLong()) : OptionalDouble.empty();
    }
}
