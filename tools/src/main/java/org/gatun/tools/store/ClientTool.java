package org.gatun.tools.store;

import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.gatun.Gatun;
import org.gatun.coordination.Store;
import org.gatun.tools.cli.OptionTable;
import org.gatun.tools.text.Json;
import org.gatun.tools.text.TerminalText;

/** Base class of the tools that are clients of a store. */
abstract class ClientTool extends StoreTool {
    /** Longer than the outage after the death of a host, with the ring's default timeouts. */
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(15);

    String storeName;
    boolean isJson;

    private Duration timeout;
    private final String timeoutHelp;

    ClientTool() {
        this(DEFAULT_TIMEOUT);
    }

    ClientTool(final Duration defaultTimeout) {
        timeout = defaultTimeout;
        timeoutHelp = "How long to wait for each response. Default: " + defaultTimeout.toSeconds() + "s.";
    }

    @Override
    protected void declare(final OptionTable options) {
        super.declare(options);
        options.operand("<name>", "The name of the store.", text -> storeName = text);
        options.flag("--json", "Print the result as a JSON object.", () -> isJson = true);
        options.value("--timeout", "<duration>", timeoutHelp, text -> timeout = duration("--timeout", text));
    }

    /** Calls the store, and prints the result. */
    abstract void call(Store store) throws InterruptedException;

    @Override
    void perform() throws InterruptedException {
        // The exception of a call has the same cause as the log.
        LineLog.disable();
        try (Gatun gatun = Gatun.builder().timeout(timeout).connect();
                Store store = Store.open(gatun, storeName)) {
            call(store.withTimeout(timeout));
        }
        checkOutput();
    }

    /** Flushes the output, and fails if any was lost. */
    final void checkOutput() {
        if (output().out().checkError()) {
            throw failure(1, "cannot write to standard output");
        }
    }

    final void print(final Json json, final String text) {
        output().line(isJson ? json : text);
    }

    /** Returns rows as aligned columns, which are safe for a terminal. */
    static String table(final List<String> heading, final Stream<List<String>> body) {
        final List<List<String>> rows = Stream.concat(Stream.of(heading), body)
                .map(row -> row.stream().map(TerminalText::printable).toList())
                .toList();
        final StringBuilder format = new StringBuilder();
        for (int i = 0; i < heading.size() - 1; i++) {
            final int column = i;
            format.append("%-"
                    + rows.stream()
                            .mapToInt(row -> row.get(column).length())
                            .max()
                            .orElseThrow() + "s  ");
        }
        format.append("%s");
        return rows.stream()
                .map(row -> format.toString().formatted(row.toArray()))
                .collect(Collectors.joining("\n"));
    }
}
