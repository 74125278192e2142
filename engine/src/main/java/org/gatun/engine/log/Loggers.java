package org.gatun.engine.log;

import java.util.ServiceLoader;
import org.slf4j.ILoggerFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The source of the engine's loggers: SLF4J, unless the test kit is on the class path. Thread-safe. */
public final class Loggers {
    /** The service through which the test kit keeps its engines out of the application's log. */
    public interface Provider extends ILoggerFactory {}

    /** The name of the parent of all subsystems' loggers. */
    public static final String PARENT = "org.gatun.engine";

    private static final Provider PROVIDER = ServiceLoader.load(Provider.class, Loggers.class.getClassLoader())
            .findFirst()
            .orElse(LoggerFactory::getLogger);

    private Loggers() {}

    /** Returns the logger of a subsystem, such as {@code TOTEM}. */
    public static Logger get(final String subsystem) {
        return PROVIDER.getLogger(name(subsystem));
    }

    /** Returns the name of a subsystem's logger. */
    public static String name(final String subsystem) {
        return PARENT + '.' + subsystem;
    }
}
