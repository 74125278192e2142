package org.gatun.tools.admin;

import picocli.CommandLine.Option;

/** Base class for corosync tools that have {@code -h} but not {@code --help}. It prints the usage and exits with 0. */
abstract class ToolWithShortHelp extends Tool {
    @Option(names = "-h", description = "Show this help.")
    private void help(final boolean isGiven) {
        if (isGiven) {
            exitEarly(this::usage, 0);
        }
    }
}
