package org.gatun.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Captures what a test prints to standard output, on any thread. */
final class PrintedLines implements BeforeEachCallback, AfterEachCallback {
    private final PrintStream standardOutput = System.out;
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    @Override
    public void beforeEach(final ExtensionContext context) {
        System.setOut(new PrintStream(bytes, true, UTF_8));
    }

    @Override
    public void afterEach(final ExtensionContext context) {
        System.setOut(standardOutput);
    }

    List<String> lines() {
        return bytes.toString(UTF_8).lines().toList();
    }
}
