package org.gatun.engine.config.parser;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.gatun.engine.config.parser.ConfigParserCallback.ConfigSyntaxException;

/**
 * The line-based parser of {@code corosync.conf}. A line is blank, a comment, a section's name with an opening brace, a
 * closing brace, or {@code key: value}. Each byte is treated as one character.
 *
 * <p>A line is tested for an opening brace first, then for a colon, then for a closing brace, so a value cannot contain
 * an opening brace. Trailing comments and quoting are not supported.
 */
public final class ConfigParser<S> {
    /** The maximum line length in bytes, including the newline. */
    static final int LINE_LENGTH_MAX = 511;
    /** The maximum length in bytes of a key with its section path. */
    static final int PATH_LENGTH_MAX = 254;

    /** The UTF-8 byte order mark, decoded as one character per byte. */
    private static final String BYTE_ORDER_MARK = "\u00ef\u00bb\u00bf";
    /** The no-break space of ISO 8859-1, which is a blank since corosync 3.1.8. */
    private static final char NO_BREAK_SPACE = '\u00a0';
    /** The maximum file size in bytes, several hundred times what the largest cluster needs. */
    private static final int FILE_LENGTH_MAX = 16 << 20;

    private final String file;
    private final byte[] text;
    private final ConfigParserCallback<S> sink;
    private int position;
    private int line;

    private ConfigParser(final String file, final byte[] text, final ConfigParserCallback<S> sink) {
        this.file = file;
        this.text = text;
        this.sink = sink;
    }

    /** Parses a file and passes its sections and keys to {@code sink}. */
    static <S> void read(final Path path, final String displayName, final ConfigParserCallback<S> sink, final S top)
            throws ConfigurationException {
        final byte[] text;
        // Bound the read itself: the size reported by the file system is unreliable.
        try (InputStream stream = Files.newInputStream(path)) {
            text = stream.readNBytes(FILE_LENGTH_MAX + 1);
        } catch (final IOException e) {
            throw new ConfigurationException(
                    ConfigurationException.EXIT_CONFIGURATION,
                    "Can't read file " + displayName + ": " + FileErrorFormatter.reason(e));
        }
        if (text.length > FILE_LENGTH_MAX) {
            throw new ConfigurationException(
                    ConfigurationException.EXIT_CONFIGURATION,
                    "Can't read file " + displayName + ": the file is larger than " + FILE_LENGTH_MAX
                            + " bytes, the limit for a configuration file");
        }
        parse(displayName, text, sink, top);
    }

    public static <S> void parse(
            final String displayName, final byte[] text, final ConfigParserCallback<S> sink, final S top)
            throws ConfigurationException {
        final ConfigParser<S> parser = new ConfigParser<>(displayName, text, sink);
        try {
            parser.section(top, "", true);
        } catch (final ConfigSyntaxException problem) {
            throw new ConfigurationException(
                    ConfigurationException.EXIT_CONFIGURATION,
                    "parser error: " + displayName + ':' + parser.line + ": " + problem.getMessage());
        }
    }

    private void section(final S state, final String path, final boolean top) throws ConfigSyntaxException {
        while (position < text.length) {
            final String content = nextLine();
            final int brace = content.indexOf('{');
            final int colon = content.indexOf(':');
            if (content.isEmpty() || content.charAt(0) == '#') {
                continue;
            }
            if (brace >= 0) {
                nested(state, path, content, brace);
            } else if (colon >= 0) {
                keyValue(state, path, content, colon);
            } else if (content.indexOf('}') >= 0) {
                closing(content, top);
                sink.close(state, new SourceLine(file, line));
                return;
            } else {
                throw new ConfigSyntaxException("Line is not a section start, a section end or a key with a value");
            }
        }
        if (!top) {
            throw new ConfigSyntaxException("Closing brace is missing at the end of the file");
        }
    }

    private void nested(final S state, final String path, final String content, final int brace)
            throws ConfigSyntaxException {
        if (!trim(content.substring(brace + 1)).isEmpty()) {
            throw new ConfigSyntaxException("Nothing may follow the opening brace '{' on its line");
        }
        final String name = name(content.substring(0, brace));
        if (name.isEmpty()) {
            throw new ConfigSyntaxException("Section has no name before its opening brace '{'");
        }
        final String nestedPath = join(path, name);
        section(sink.open(state, nestedPath), nestedPath, false);
    }

    private void keyValue(final S state, final String path, final String content, final int colon)
            throws ConfigSyntaxException {
        if (colon == 0 && (content.length() == 1 || !isBlank(content.charAt(1)))) {
            throw new ConfigSyntaxException("Key has no name before its colon");
        }
        // A line that begins with a colon and a blank names the key ":", as in corosync.
        final String name = colon == 0 ? ":" : name(content.substring(0, colon));
        join(path, name);
        final byte[] value = trim(content.substring(colon + 1)).getBytes(StandardCharsets.ISO_8859_1);
        sink.key(state, path, name, value, new SourceLine(file, line));
    }

    private static void closing(final String content, final boolean top) throws ConfigSyntaxException {
        if (content.length() > 1) {
            throw new ConfigSyntaxException("A closing brace '}' must stand alone on its line");
        }
        if (top) {
            throw new ConfigSyntaxException("Closing brace without an open section");
        }
    }

    private static String join(final String path, final String name) throws ConfigSyntaxException {
        final String joined = path.isEmpty() ? name : path + '.' + name;
        if (joined.length() > PATH_LENGTH_MAX) {
            throw new ConfigSyntaxException(
                    "Path of section and key is longer than " + PATH_LENGTH_MAX + " characters");
        }
        return joined;
    }

    private String nextLine() throws ConfigSyntaxException {
        line++;
        final int start = position;
        while (position < text.length && text[position] != '\n') {
            position++;
        }
        int end = position;
        final boolean hasNewline = position < text.length;
        if (hasNewline) {
            position++;
        }
        if (position - start > LINE_LENGTH_MAX) {
            throw new ConfigSyntaxException("Line is longer than " + LINE_LENGTH_MAX + " bytes");
        }
        if (hasNewline && end > start && text[end - 1] == '\r') {
            end--;
        }
        final String content = new String(text, start, end - start, StandardCharsets.ISO_8859_1);
        if (content.indexOf('\0') >= 0) {
            throw new ConfigSyntaxException("Line contains a NUL byte");
        }
        if (line == 1 && content.startsWith(BYTE_ORDER_MARK)) {
            throw new ConfigSyntaxException("The file begins with a byte order mark: save it as UTF-8 without one");
        }
        return trim(content);
    }

    private static String trim(final String text) {
        int start = 0;
        int end = text.length();
        while (start < end && isBlank(text.charAt(start))) {
            start++;
        }
        while (end > start && endsWithBlank(text, end)) {
            end--;
        }
        return text.substring(start, end);
    }

    /** Returns a key or section name without its trailing blanks, colons and opening braces. */
    private static String name(final String text) {
        int end = text.length();
        while (end > 0
                && (isBlank(text.charAt(end - 1)) || text.charAt(end - 1) == ':' || text.charAt(end - 1) == '{')) {
            end--;
        }
        return text.substring(0, end);
    }

    /** The byte A0 is also the last byte of some UTF-8 characters, such as a with a grave accent. */
    private static boolean endsWithBlank(final String text, final int end) {
        final char last = text.charAt(end - 1);
        return isBlank(last)
                && (last != NO_BREAK_SPACE || end == 1 || text.charAt(end - 2) < 0x80 || isBlank(text.charAt(end - 2)));
    }

    private static boolean isBlank(final char c) {
        return c == ' ' || c == '\t' || c == NO_BREAK_SPACE;
    }
}
