package org.gatun.test.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.time.Duration;
import org.gatun.Gatun;
import org.gatun.coordination.StoreServer;

/**
 * The server of a store, with the default settings. The arguments are the store's name and directory. Each input line is
 * a number and a command: {@code create}, {@code awaitReady} or {@code close}. The reply is that number and {@code true}.
 */
public final class StoreServerProgram {
    private static final Duration TIMEOUT = StoreWorkload.COMMAND_TIMEOUT;

    private StoreServerProgram() {}

    public static void main(final String[] arguments) throws IOException {
        System.setErr(System.out);
        try (Gatun gatun = Gatun.builder().timeout(TIMEOUT).connect();
                StoreServer server = StoreServer.start(gatun, arguments[0], Path.of(arguments[1]))) {
            final BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                final String[] words = line.split(" ", 2);
                System.out.println(words[0] + " " + execute(server, words[1]));
            }
        }
    }

    static String execute(final StoreServer server, final String command) {
        switch (command) {
            case "create" -> server.create();
            case "awaitReady" -> server.replica().awaitReady(TIMEOUT);
            case "close" -> server.close();
            default -> throw new IllegalArgumentException("unknown command: " + command);
        }
        return "true";
    }
}
