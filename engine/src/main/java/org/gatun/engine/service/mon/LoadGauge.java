package org.gatun.engine.service.mon;

import java.util.OptionalDouble;
import java.util.function.DoubleSupplier;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.parser.LenientNumberParser;

/** Measures the 15-minute load average: the number of processes that are runnable or waiting for disk I/O. */
final class LoadGauge implements ResourceGauge {
    private final DoubleSupplier source;

    /**
     * Creates the gauge.
     *
     * @param source supplies the load average, or a negative value if it is unknown
     */
    LoadGauge(final DoubleSupplier source) {
        this.source = source;
    }

    @Override
    public String name() {
        return "load_15min";
    }

    @Override
    public ConfigValue initial() {
        return ConfigValue.ofDouble(0);
    }

    @Override
    public double measure() {
        return source.getAsDouble();
    }

    @Override
    public ConfigValue current(final double measured) {
        return ConfigValue.ofDouble(measured);
    }

    @Override
    public OptionalDouble limit(final String text) {
        return LenientNumberParser.real(text);
    }
}
