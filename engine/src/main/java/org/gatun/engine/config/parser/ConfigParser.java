package org.gatun.engine.config.parser;

import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.gatun.engine.config.cmap.ConfigValue;

/**
 * The line-based parser of {@code corosync.conf}. A line is blank, a comment, a section's name with an opening brace, a
 * closing brace, or {@code key: value}. Each byte is treated as one character.
 *
 * <p>A line is tested for an opening brace first, then for a colon, then for a closing brace, so a value cannot contain
 * an opening brace. Trailing comments and quoting are not supported.
 */
final class ConfigParser {
    /**
     * A key, or the start of a section.
     *
     * @param path the name, preceded by those of the enclosing sections
     * @param value the value, or {@code null} for a section
     * @param where the file and line
     */
    record Item(String path, String name, ConfigValue value, String where) {
        boolean isSection() {
            return value == null;
        }

        String text() {
            return value.asString();
        }

        Item with(final ConfigValue typed) {
            return new Item(path, name, typed, where);
        }
    }

    /** The maximum line length in bytes, including the newline. */
    private static final int LINE_LENGTH_MAX = 511;
    /** The maximum length in bytes of a key with its section path. */
    private static final int PATH_LENGTH_MAX = 254;

    /** The UTF-8 byte order mark, decoded as one character per byte. */
    private static final String BYTE_ORDER_MARK = "\u00ef\u00bb\u00bf";
    /** The no-break space of ISO 8859-1, which is a blank since corosync 3.1.8. */
    private static final char NO_BREAK_SPACE = '\u00a0';

    private static final Pattern LINE_END = Pattern.compile("\r?\n?\\z");

    private final String file;
    private final String text;
    private int position;
    private int line;
    private String content = "";

    ConfigParser(final String file, final byte[] text) {
        this.file = file;
        this.text = new String(text, StandardCharsets.ISO_8859_1);
    }

    /**
     * Returns the next item of a section, or {@code null} at its end. The caller must read a nested section to its end
     * before it continues.
     *
     * @param section the path of the section, which is empty at the top level
     */
    Item next(final String section) throws ConfigurationException {
        while (position < text.length()) {
            readLine();
            if (content.isEmpty() || content.charAt(0) == '#') {
                continue;
            }
            if (content.contains("{")) {
                return sectionStart(section, content.indexOf('{'));
            }
            if (content.contains(":")) {
                return key(section, content.indexOf(':'));
            }
            check(content.contains("}"), "Line is not a section start, a section end or a key with a value");
            check(content.length() == 1, "A closing brace '}' must stand alone on its line");
            check(!section.isEmpty(), "Closing brace without an open section");
            return null;
        }
        check(section.isEmpty(), "Closing brace is missing at the end of the file");
        return null;
    }

    /** Reports an error in the current line unless the condition holds. */
    void check(final boolean isValid, final String reason) throws ConfigurationException {
        if (!isValid) {
            throw new ConfigurationException("parser error: " + file + ':' + line + ": " + reason + strangeCharacter());
        }
    }

    /** Names the first character of the line that is not printable ASCII, which is the likely cause of an error. */
    private String strangeCharacter() {
        return new String(content.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8)
                .codePoints()
                .filter(c -> (c < ' ' && c != '\t') || c > '~')
                .mapToObj(c -> ". The line contains the character U+%04X".formatted(c))
                .findFirst()
                .orElse("");
    }

    private Item sectionStart(final String section, final int brace) throws ConfigurationException {
        check(trim(content.substring(brace + 1)).isEmpty(), "Nothing may follow the opening brace '{' on its line");
        final String name = name(content.substring(0, brace));
        check(!name.isEmpty(), "Section has no name before its opening brace '{'");
        return item(section, name, null);
    }

    private Item key(final String section, final int colon) throws ConfigurationException {
        check(colon > 0 || (content.length() > 1 && isBlank(content.charAt(1))), "Key has no name before its colon");
        // A line that begins with a colon and a blank names the key ":", as in corosync.
        final String name = colon == 0 ? ":" : name(content.substring(0, colon));
        final byte[] value = trim(content.substring(colon + 1)).getBytes(StandardCharsets.ISO_8859_1);
        return item(section, name, ConfigValue.text(value));
    }

    private Item item(final String section, final String name, final ConfigValue value) throws ConfigurationException {
        final String path = section.isEmpty() ? name : section + '.' + name;
        check(
                path.length() <= PATH_LENGTH_MAX,
                "Path of section and key is longer than " + PATH_LENGTH_MAX + " characters");
        final boolean isAscii = name.chars().allMatch(c -> c >= ' ' && c <= '~');
        check(isAscii, "A name must consist of printable ASCII characters");
        return new Item(path, name, value, file + ':' + line);
    }

    private void readLine() throws ConfigurationException {
        line++;
        final int start = position;
        final int newline = text.indexOf('\n', start);
        position = newline < 0 ? text.length() : newline + 1;
        content = trim(LINE_END.matcher(text.substring(start, position)).replaceFirst(""));
        check(content.indexOf('\0') < 0, "Line contains a NUL byte: save the file as UTF-8, not UTF-16");
        check(
                line > 1 || newline >= 0 || content.indexOf('\r') < 0,
                "Lines end in a carriage return alone: save the file with Unix line ends");
        check(position - start <= LINE_LENGTH_MAX, "Line is longer than " + LINE_LENGTH_MAX + " bytes");
        check(
                line > 1 || !content.startsWith(BYTE_ORDER_MARK),
                "The file begins with a byte order mark: save it as UTF-8 without one");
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

    /** Returns a key or section name without its trailing blanks and colons. */
    private static String name(final String text) {
        int end = text.length();
        while (end > 0 && (isBlank(text.charAt(end - 1)) || text.charAt(end - 1) == ':')) {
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
