package org.gatun.engine.service.mon;

import java.util.OptionalDouble;
import org.gatun.engine.config.cmap.ConfigValue;

/** A measurable host resource and its representation in cmap keys. Confined to the service thread. */
interface ResourceGauge {
    /** Returns the resource name used in cmap keys. */
    String name();

    /** Returns the value of the {@code current} key before the first measurement. */
    ConfigValue initial();

    /**
     * Takes a measurement.
     *
     * @return the measured value, or 0 or less if it is unavailable
     */
    double measure();

    /** Converts a measurement to the value of the {@code current} key. */
    ConfigValue current(double measured);

    /** Parses the limit at the start of the text, or returns empty if the text does not start with a number. */
    OptionalDouble limit(String text);
}
