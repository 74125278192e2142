package org.gatun.test.engines;

import java.util.List;
import java.util.function.Supplier;

/** One of the project's Java programs, running on an engine's host. Its output lines are its reports. */
public final class JavaProgram extends ClientProgram {
    private final Class<?> main;

    /** Starts the program with the given arguments. */
    public JavaProgram(
            final EngineUnderTest engine,
            final Class<?> main,
            final Supplier<String> diagnosis,
            final String... arguments) {
        this(engine, main, JavaPrograms.command(main, arguments), diagnosis);
    }

    /** Starts a command line that runs the program. */
    public JavaProgram(
            final EngineUnderTest engine,
            final Class<?> main,
            final List<String> command,
            final Supplier<String> diagnosis) {
        super(engine, command, diagnosis);
        this.main = main;
    }

    @Override
    public String toString() {
        return main.getSimpleName() + " on " + engine();
    }
}
