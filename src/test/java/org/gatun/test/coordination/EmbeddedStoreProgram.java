package org.gatun.test.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import org.gatun.Gatun;
import org.gatun.coordination.StoreServer;
import org.gatun.embedded.GatunEngine;
import org.gatun.embedded.GatunEngineBuilder;

/**
 * A process that is an engine with short timeouts, a server and a client. It closes none of them. The arguments are its node id,
 * its directory, and the address of each node. Each input line is a number and a command of a {@link StoreServerProgram}, or {@code
 * start} and the arguments of a {@link StoreWorkload}, or {@code client} and a command for that.
 */
public final class EmbeddedStoreProgram {
    private EmbeddedStoreProgram() {}

    public static void main(final String[] arguments) throws IOException, InterruptedException {
        System.setErr(System.out);
        final GatunEngineBuilder builder = GatunEngine.builder()
                .self(Integer.parseInt(arguments[0]))
                .key(new byte[128])
                .shortTimeouts();
        for (int i = 2; i < arguments.length; i++) {
            builder.node(i - 1, arguments[i]);
        }
        final Gatun gatun = builder.start().connect();
        final StoreServer server = StoreServer.start(gatun, StoreWorkload.STORE, Path.of(arguments[1]));
        StoreWorkload workload = null;
        final BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            final String[] words = line.split(" ", 3);
            final String result = switch (words[1]) {
                case "start" -> {
                    workload = new StoreWorkload(gatun, words[2].split(" "));
                    yield "true";
                }
                case "client" -> workload.execute(words[2]);
                default -> StoreServerProgram.execute(server, words[1]);
            };
            System.out.println(words[0] + " " + result);
        }
    }
}
