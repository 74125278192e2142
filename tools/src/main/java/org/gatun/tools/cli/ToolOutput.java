package org.gatun.tools.cli;

import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/**
 * A tool's standard output and standard error. Text is written as UTF-8 regardless of the locale, and the order between
 * the two streams is preserved. Not thread-safe.
 */
public final class ToolOutput {
    private final PrintStream out = stream(FileDescriptor.out);
    private final PrintStream err = stream(FileDescriptor.err);

    ToolOutput() {}

    private static PrintStream stream(final FileDescriptor descriptor) {
        return new PrintStream(
                new BufferedOutputStream(new FileOutputStream(descriptor)), false, StandardCharsets.UTF_8);
    }

    public ToolOutput print(final String text) {
        out.print(text);
        return this;
    }

    public ToolOutput print(final byte[] bytes, final int length) {
        out.write(bytes, 0, length);
        return this;
    }

    public ToolOutput line(final Object text) {
        return print(text.toString()).print("\n");
    }

    /** Prints a line to standard error. */
    public void error(final String text) {
        out.flush();
        err.print(text + "\n");
        err.flush();
    }

    public PrintStream out() {
        return out;
    }

    public void flush() {
        out.flush();
    }

    public static String unsigned(final int number) {
        return Integer.toUnsignedString(number);
    }
}
