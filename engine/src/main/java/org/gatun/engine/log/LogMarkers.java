package org.gatun.engine.log;

import org.slf4j.Marker;
import org.slf4j.helpers.BasicMarkerFactory;

/**
 * SLF4J markers for the syslog priorities that have no SLF4J level. Use each with the nearest level:
 * {@code log.info(LogMarkers.NOTICE, "…")}, {@code log.error(LogMarkers.CRIT, "…")}. A message without a marker has the
 * priority of its level.
 */
public final class LogMarkers {
    /** Unlike {@code MarkerFactory}, this does not initialize SLF4J, which warns if it has no provider. */
    private static final BasicMarkerFactory MARKERS = new BasicMarkerFactory();

    /** Raises an info message to priority notice. */
    public static final Marker NOTICE = MARKERS.getMarker("notice");
    /** Raises an error message to priority crit. */
    public static final Marker CRIT = MARKERS.getMarker("crit");
    /** Raises an error message to priority alert. */
    public static final Marker ALERT = MARKERS.getMarker("alert");
    /** Raises an error message to priority emerg. */
    public static final Marker EMERG = MARKERS.getMarker("emerg");

    private LogMarkers() {}
}
