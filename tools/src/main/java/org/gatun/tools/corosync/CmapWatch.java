package org.gatun.tools.corosync;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.List;
import org.gatun.client.Cmap;
import org.gatun.client.CmapListener.Change;
import org.gatun.client.CmapValue;
import org.gatun.client.CsException;
import org.gatun.ipc.api.CsError;
import org.gatun.tools.cli.ToolFailure;
import org.gatun.tools.cli.ToolOutput;

/**
 * Prints changes of cmap keys until standard input is closed or has a line that starts with q. A background thread
 * prints the changes while the calling thread reads the input.
 */
record CmapWatch(Cmap cmap, ToolOutput output, boolean isBinary) {

    void run(final List<String> keys, final boolean isPrefix) {
        for (final String key : keys) {
            try {
                if (isPrefix) {
                    cmap.trackPrefix(key, EnumSet.allOf(Cmap.Event.class), this::show);
                } else {
                    cmap.track(key, EnumSet.allOf(Cmap.Event.class), this::show);
                }
            } catch (final CsException e) {
                throw new ToolFailure(
                        "Failed to add tracking function. Error " + e.error().symbol());
            }
        }
        output.line("Type \"q\" to finish");
        output.flush();
        Thread.ofPlatform().name("dispatcher").daemon().start(this::dispatch);
        awaitQuit();
        // The dispatcher thread is still using the connection, so exit without closing it.
        output.flush();
        Runtime.getRuntime().halt(0);
    }

    private static void awaitQuit() {
        final BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        try {
            String line = in.readLine();
            while (line != null && !line.startsWith("q")) {
                line = in.readLine();
            }
        } catch (final IOException e) {
            // A read error counts as end of input.
        }
    }

    private void dispatch() {
        int rc = 0;
        while (rc >= 0) {
            rc = cmap.dispatch(Integer.MAX_VALUE, -1);
            output.flush();
        }
        output.error("Failed to dispatch. Error " + CsError.of(-rc).symbol());
        Runtime.getRuntime().halt(1);
    }

    private void show(final Change change, final String key, final CmapValue newValue, final CmapValue oldValue) {
        switch (change) {
            case ADDED -> output.print("create> ");
            case DELETED -> output.print("delete> ");
            default -> output.print("modify> ");
        }
        final CmapValue value = change == Change.DELETED ? oldValue : newValue;
        if (value == null) {
            output.line(key);
        } else {
            CmapValueFormat.print(output, key, value, /* isQuiet= */ false, isBinary);
        }
    }
}
