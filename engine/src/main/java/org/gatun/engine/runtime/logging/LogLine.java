package org.gatun.engine.runtime.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import org.gatun.engine.config.model.LogPriority;
import org.gatun.engine.config.model.LogTarget;

/** A queued log event with the settings in effect when it was logged. Immutable. */
record LogLine(ILoggingEvent event, LogPriority priority, LogTarget target, LineFormat format) {}
