package org.gatun.test.api;

import java.io.BufferedOutputStream;
import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.gatun.client.CsException;

/**
 * A test client that executes API calls read from standard input. It is the Java counterpart of
 * {@code src/test/c/api/main.c}, which documents the command language.
 */
final class ApiDriver {
    private final SamCalls sam;
    private final List<ApiDriverLibrary<?>> libraries;
    private final Map<String, ApiDriverLibrary.Call> calls = new HashMap<>();

    private ApiDriver(final SamCalls sam) {
        this.sam = sam;
        libraries =
                List.of(new CfgCalls(), new CmapCalls(), new CpgCalls(), new QuorumCalls(), sam, new VoteQuorumCalls());
        libraries.forEach(library -> calls.putAll(library.calls));
    }

    /**
     * Runs the driver.
     *
     * @param arguments for a SAM-supervised program, the file in which it records its registration
     */
    public static void main(final String[] arguments) throws IOException {
        System.setOut(new PrintStream(
                new BufferedOutputStream(new FileOutputStream(FileDescriptor.out)), false, StandardCharsets.UTF_8));
        final ApiDriver driver = new ApiDriver(new SamCalls(arguments.length > 0 ? Path.of(arguments[0]) : null));
        if (driver.sam.isRestarted()) {
            driver.respond(driver.sam::reregister);
        }
        final BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            final ApiDriverCommand command = ApiDriverCommand.of(line);
            driver.respond(() -> driver.run(command));
        }
    }

    /** An action that prints a response. */
    private interface Action {
        void run() throws CsException;
    }

    private void respond(final Action action) {
        try {
            action.run();
        } catch (final CsException e) {
            ApiDriverLibrary.printResult(e.error());
        }
        System.out.println(".");
        System.out.flush();
    }

    private void run(final ApiDriverCommand command) throws CsException {
        final ApiDriverLibrary.Call call = calls.get(command.text(0));
        if ("reset".equals(command.text(0))) {
            libraries.forEach(ApiDriverLibrary::reset);
        } else if (call == null) {
            System.out.println("no such call");
        } else {
            call.run(command);
        }
    }

    /** Returns the names of all supported calls. */
    static Set<String> names() {
        return Set.copyOf(new ApiDriver(new SamCalls(null)).calls.keySet());
    }
}
