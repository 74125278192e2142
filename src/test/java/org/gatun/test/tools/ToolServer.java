package org.gatun.test.tools;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.gatun.tools.GatunCommand;

/**
 * A long-lived process that runs tools on request, to avoid a JVM start for every tested command line. Its argument is
 * a directory with two named pipes. It reads a NUL-terminated tool name and arguments from {@code call}, and writes the
 * exit status to {@code done}. Tools print to the process's own output. Exits when its standard input is closed.
 */
final class ToolServer {

    private ToolServer() {}

    /** Serves requests until the process exits. */
    public static void main(final String... args) throws IOException {
        Thread.ofPlatform().daemon().start(ToolServer::exitOnEndOfInput);
        final Path directory = Path.of(args[0]);
        while (true) {
            final String[] words = Files.readString(directory.resolve("call"), StandardCharsets.UTF_8)
                    .split("\0", -1);
            words[0] = "corosync-" + words[0];
            final int status = GatunCommand.execute(Arrays.copyOf(words, words.length - 1));
            Files.writeString(directory.resolve("done"), status + "\n");
        }
    }

    private static void exitOnEndOfInput() {
        try {
            System.in.readAllBytes();
        } catch (final IOException e) {
            // Treated as end of input.
        }
        Runtime.getRuntime().halt(0);
    }
}
