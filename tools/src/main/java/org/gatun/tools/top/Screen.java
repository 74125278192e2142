package org.gatun.tools.top;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.gatun.tools.status.ScreenRow;
import org.gatun.tools.text.TerminalText;

/**
 * Draws full-screen frames on the terminal's alternate screen. {@link #close} restores the terminal, and any thread may
 * call it.
 */
public final class Screen implements AutoCloseable {
    private static final Path TERMINAL = Path.of("/dev/tty");
    /** The escape sequence that switches to the terminal's alternate screen and hides the cursor. */
    private static final String ENTER = "\u001b[?1049h\u001b[?25l";

    /** The escape sequence that shows the cursor and returns to the terminal's normal screen. */
    private static final String LEAVE = "\u001b[?25h\u001b[?1049l";

    private static final String HOME = "\u001b[H";
    private static final String CLEAR_TO_END_OF_LINE = "\u001b[K";
    private static final String CLEAR_TO_END_OF_SCREEN = "\u001b[J";
    private static final Size DEFAULT_SIZE = new Size(24, TerminalText.WIDTH);

    private final PrintStream out;
    private final String settings;
    private boolean isClosed;
    private List<ScreenRow> rows = List.of();
    private Size size = DEFAULT_SIZE;
    /** The number of rows that have scrolled out at the top. */
    private int scrolled;

    /** The size of a terminal in characters. */
    public record Size(int height, int width) {}

    /**
     * Takes over the terminal, with unbuffered input and no echo. Ctrl-C still interrupts the process; Ctrl-S and
     * Ctrl-Z are disabled.
     *
     * @throws IOException if there is no terminal
     */
    public Screen(final PrintStream out) throws IOException {
        this.out = out;
        settings = stty("-g");
        stty("-icanon", "-echo", "-ixon", "susp", "undef", "min", "1", "time", "0");
        out.print(ENTER);
        out.flush();
    }

    /** Returns true if standard input and standard output are a terminal. */
    public static boolean isTerminal() {
        return System.console() != null && System.console().isTerminal();
    }

    private static String stty(final String... arguments) throws IOException {
        final List<String> command = new ArrayList<>(List.of("stty"));
        command.addAll(List.of(arguments));
        final Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectInput(TERMINAL.toFile())
                .start();
        final String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        try {
            if (process.waitFor() != 0) {
                throw new IOException(output);
            }
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
        return output;
    }

    /** Returns the size of the terminal, or 24 by 80 if there is none or it reports no size. */
    public static Size size() {
        try {
            final String size = isTerminal() ? stty("size") : "";
            return size.matches("[1-9]\\d* [1-9]\\d*")
                    ? new Size(Integer.parseInt(size.split(" ")[0]), Integer.parseInt(size.split(" ")[1]))
                    : DEFAULT_SIZE;
        } catch (final IOException e) {
            return DEFAULT_SIZE;
        }
    }

    /** Replaces the screen's content with as many rows as fit. */
    public synchronized void show(final List<ScreenRow> newRows, final Size newSize) {
        rows = newRows;
        size = newSize;
        scroll(0);
    }

    /** Scrolls down by a number of rows, or up if it is negative. */
    public synchronized void scroll(final int count) {
        final int height = size.height();
        scrolled = Math.clamp((long) scrolled + count, 0, Math.max(0, rows.size() - height));
        final int rest = rows.size() - scrolled;
        final StringBuilder frame = new StringBuilder(HOME);
        for (int i = 0; i < Math.min(rest, height); i++) {
            final ScreenRow row = i == height - 1 && rest > height
                    ? ScreenRow.heading("%d more rows: scroll with the arrow keys, or j and k", rest - i)
                    : rows.get(scrolled + i);
            // Erase first: after a full row, the cursor is still on its last character.
            frame.append(i == 0 ? "" : "\n").append(CLEAR_TO_END_OF_LINE).append(row.onTerminal(size.width()));
        }
        if (rest < height) {
            frame.append('\n').append(CLEAR_TO_END_OF_SCREEN);
        }
        if (!isClosed) {
            out.print(frame);
            out.flush();
        }
    }

    /** Restores the terminal settings and returns true on success. */
    private boolean restore() {
        try {
            stty(settings);
            return true;
        } catch (final IOException e) {
            return false;
        }
    }

    /**
     * Restores the terminal settings and halts the process. Used when {@link #close} is blocked on a terminal that
     * accepts no output, as over a dead SSH connection.
     */
    public void abandon() {
        try {
            // -drain: do not wait for pending output, as stty normally does.
            stty("-drain", settings);
        } catch (final IOException e) {
            // The terminal is closing.
        }
        Runtime.getRuntime().halt(1);
    }

    @Override
    public synchronized void close() {
        if (!isClosed) {
            isClosed = true;
            out.print(LEAVE);
            out.flush();
            // Retry once, because the signal that is stopping this process may also kill the first stty.
            if (!restore()) {
                restore();
            }
        }
    }
}
