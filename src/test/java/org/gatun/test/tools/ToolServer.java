package org.gatun.test.tools;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.function.Supplier;
import org.gatun.tools.admin.CfgTool;
import org.gatun.tools.admin.CmapTool;
import org.gatun.tools.admin.CpgTool;
import org.gatun.tools.admin.KeygenTool;
import org.gatun.tools.admin.NotifyTool;
import org.gatun.tools.admin.QuorumTool;
import org.gatun.tools.admin.Tool;
import org.gatun.tools.admin.XmlTool;

/**
 * A long-lived process that runs tools on request, to avoid a JVM start for every tested command line. Its argument is
 * a directory with two named pipes. It reads a NUL-terminated tool name and arguments from {@code call}, and writes the
 * exit status to {@code done}. Tools print to the process's own output. Exits when its standard input is closed.
 */
final class ToolServer {
    private static final Map<String, Supplier<Tool>> TOOLS = Map.of(
            "cfgtool",
            CfgTool::new,
            "cmapctl",
            CmapTool::new,
            "cpgtool",
            CpgTool::new,
            "quorumtool",
            QuorumTool::new,
            "keygen",
            KeygenTool::new,
            "xmlproc",
            XmlTool::new,
            "notifyd",
            NotifyTool::new);

    private ToolServer() {}

    /** Serves requests until the process exits. */
    public static void main(final String... args) throws IOException {
        Thread.ofPlatform().daemon().start(ToolServer::exitOnEndOfInput);
        final Path directory = Path.of(args[0]);
        while (true) {
            final String[] words = Files.readString(directory.resolve("call"), StandardCharsets.UTF_8)
                    .split("\0", -1);
            final int status = TOOLS.get(words[0])
                    .get()
                    .execute("corosync-" + words[0], Arrays.copyOfRange(words, 1, words.length - 1));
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
