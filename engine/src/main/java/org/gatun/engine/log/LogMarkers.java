package org.gatun.engine.log;

import org.slf4j.Marker;
import org.slf4j.MarkerFactory;

/**
 * SLF4J markers for the syslog priorities that have no SLF4J level. Use each with the nearest level:
 * {@code log.info(LogMarkers.NOTICE, "…")}, {@code log.error(LogMarkers.CRIT, "…")}. A message without a marker has the
 * priority of its level.
 */
public final class LogMarkers {
    /** Raises an info message to priority notice. */
    public static final Marker NOTICE = MarkerFactory.getMarker("notice");
    /** Raises an error message to priority crit. */
    public static final Marker CRIT = MarkerFactory.getMarker("crit");
    /** Raises an error message to priority alert. */
    public static final Marker ALERT = MarkerFactory.getMarker("alert");
    /** Raises an error message to priority emerg. */
    public static final Marker EMERG = MarkerFactory.getMarker("emerg");

    private LogMarkers() {}
}
