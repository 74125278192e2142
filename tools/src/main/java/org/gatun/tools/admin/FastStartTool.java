package org.gatun.tools.admin;

import picocli.CommandLine;

/**
 * Base class of the tools that scripts and monitoring systems run periodically. They declare their options in a table
 * instead of annotations, and load picocli only to print help. Loading it takes more CPU time than the rest of the run:
 * the AOT cache holds neither its Java 5 class files nor the proxy classes of annotations. Not thread-safe.
 */
abstract class FastStartTool extends Tool {
    /** Adds this tool's options to the table. */
    abstract void declare(OptionTable options);

    /** Schedules the help, and an exit with status 0. */
    final void help() {
        exitEarly(this::usage, 0);
    }

    @Override
    final int parseAndCall(final String... args) {
        setParseError(options().parse(args).error());
        return call();
    }

    @Override
    public final CommandLine commandLine(final String name) {
        final CommandLine line = super.commandLine(name);
        options().describe(line.getCommandSpec());
        return line;
    }

    private OptionTable options() {
        final OptionTable options = new OptionTable();
        declare(options);
        return options;
    }
}
