package org.gatun.engine.service.mon;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.function.DoubleSupplier;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.parser.LenientNumberParser;
import org.gatun.engine.log.Loggers;
import org.slf4j.Logger;

/**
 * A measurable host resource and its representation in cmap keys.
 *
 * @param name the resource name in cmap keys
 * @param isInteger whether measurements and limits are integers
 * @param source takes a measurement, and returns 0 or less if it is unavailable
 */
record ResourceGauge(String name, boolean isInteger, DoubleSupplier source) {
    private static final Logger LOGGER = Loggers.get("MON");
    private static final int PER_CENT = 100;

    /** Measures the 15-minute load average: the number of processes that are runnable or waiting for disk I/O. */
    static ResourceGauge load(final DoubleSupplier source) {
        return new ResourceGauge("load_15min", /* isInteger= */ false, source);
    }

    /** Measures used memory plus swap as a percentage, from {@code /proc/meminfo}. The page cache counts as free. */
    static ResourceGauge memory(final Path meminfo) {
        return new ResourceGauge("memory_used", /* isInteger= */ true, () -> usedPerCent(meminfo));
    }

    private static long usedPerCent(final Path meminfo) {
        long total = 0;
        long free = 0;
        try {
            for (final String line : Files.readAllLines(meminfo)) {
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
        return total <= 0 ? -1 : (total - free) * PER_CENT / total;
    }

    double measure() {
        return source.getAsDouble();
    }

    /** Returns the value of the {@code current} key before the first measurement. */
    ConfigValue initial() {
        return isInteger ? ConfigValue.ofI32(0) : ConfigValue.ofDouble(0);
    }

    /** Converts a measurement to the value of the {@code current} key. */
    ConfigValue current(final double measured) {
        return isInteger ? ConfigValue.ofU32((long) measured) : ConfigValue.ofDouble(measured);
    }

    /** Parses the limit at the start of the text, or returns empty if the text does not start with a number. */
    OptionalDouble limit(final String text) {
        if (!isInteger) {
            return LenientNumberParser.real(text);
        }
        final OptionalLong number = LenientNumberParser.integer(text);
        return number.isPresent() ? OptionalDouble.of((int) number.getAsLong()) : OptionalDouble.empty();
    }
}
