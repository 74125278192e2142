package org.gatun.tools;

import org.gatun.natives.abi.Platform;
import org.gatun.tools.cli.Tool;

/**
 * The main class of every tool. The Java launcher loads all types in the method signatures of a main class, which for
 * {@link GatunCommand} would include picocli.
 */
final class Main {
    private Main() {}

    public static void main(final String[] args) {
        if (!Platform.isSupported()) {
            System.err.println(Platform.unsupportedMessage());
            System.exit(1);
        }
        final int status = GatunCommand.execute(args);
        if (args.length > 0 && args[0].startsWith(Tool.C_PREFIX)) {
            // These tools have no shutdown hooks, and System.exit would search every jar for a logging provider.
            Runtime.getRuntime().halt(status);
        }
        System.exit(status);
    }
}
