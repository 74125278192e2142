package org.gatun.tools.admin;

import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/**
 * A tool's standard output and standard error. Text is written as UTF-8 regardless of the locale, and the order between
 * the two streams is preserved. Not thread-safe.
 */
final class ToolOutput {
    private final PrintStream out;
    private final PrintStream err;

    ToolOutput(final PrintStream out, final PrintStream err) {
        this.out = out;
        this.err = err;
    }

    static ToolOutput standard() {
        return new ToolOutput(stream(FileDescriptor.out), stream(FileDescriptor.err));
    }

    private static PrintStream stream(final FileDescriptor descriptor) {
        return new PrintStream(
                new BufferedOutputStream(new FileOutputStream(descriptor)), false, StandardCharsets.UTF_8);
    }

    ToolOutput print(final String text) {
        out.print(text);
        return this;
    }

    ToolOutput print(final byte[] bytes, final int length) {
        out.write(bytes, 0, length);
        return this;
    }

    ToolOutput line(final String text) {
        return print(text).print("\n");
    }

    /** Prints a line to standard error. */
    void error(final String text) {
        out.flush();
        err.print(text + "\n");
        err.flush();
    }

    PrintStream out() {
        return out;
    }

    void flush() {
        out.flush();
    }

    /** Right-aligns a value by padding it with spaces to the given width. */
    static String right(final Object value, final int width) {
        final String text = String.valueOf(value);
        return " ".repeat(Math.max(0, width - text.length())) + text;
    }

    /** Left-aligns text by padding it with spaces to the given width. */
    static String left(final String text, final int width) {
        return text + " ".repeat(Math.max(0, width - text.length()));
    }

    static String unsigned(final int number) {
        return Integer.toUnsignedString(number);
    }
}
