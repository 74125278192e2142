package org.gatun.engine.runtime.logging;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.gatun.engine.config.parser.TextFiles;
import org.slf4j.event.KeyValuePair;
import org.slf4j.helpers.MessageFormatter;

/**
 * An entry of the log message catalog {@code messages.txt}: an id, what the message means and what to do. Immutable.
 *
 * @param part the catalog section
 * @param id a stable id that survives changes to the text
 * @param help the explanation, with configuration and command-line words in backticks
 */
public record LogCatalogEntry(String part, String id, String help, List<Template> templates) {
    private static final String LIST = "messages.txt";
    /** The SLF4J format of libknet's log records. They arrive as text, so only a pattern can identify them. */
    private static final String LIBKNET_FORMAT = "{}: {}";

    /** A named variable part of a message. */
    public record LogField(String name, Kind kind) {}

    /** The kind of text that a log template's placeholder matches. */
    public enum Kind {
        /** Any text. */
        TEXT(".*?"),
        /** A single number, possibly with decimals. */
        NUMBER("-?\\d+(?:\\.\\d+)?"),
        /** A space-separated list of integers. */
        NUMBERS("\\d+(?: \\d+)*");

        private final String pattern;

        Kind(final String pattern) {
            this.pattern = pattern;
        }
    }

    /**
     * A text template of a message.
     *
     * @param text the template, with field names in braces
     * @param fields the field of each group in the pattern; those with an empty name are ignored
     * @param isFromC whether C corosync or libknet writes this text, so that Gatun need not contain it
     */
    public record Template(String text, Pattern pattern, List<LogField> fields, boolean isFromC) {
        private static final String C_PREFIX = "C: ";
        private static final Pattern PLACEHOLDER = Pattern.compile("\\{(#?)(\\w*)((?:\\.\\.\\.)?)}");

        static Template of(final String line) {
            final boolean isFromC = line.startsWith(C_PREFIX);
            final String text = isFromC ? line.substring(C_PREFIX.length()) : line;
            final StringBuilder pattern = new StringBuilder();
            final List<LogField> fields = new ArrayList<>();
            final Matcher placeholder = PLACEHOLDER.matcher(text);
            int from = 0;
            while (placeholder.find()) {
                final Kind kind = placeholder.group(1).isEmpty()
                        ? Kind.TEXT
                        : placeholder.group(3).isEmpty() ? Kind.NUMBER : Kind.NUMBERS;
                fields.add(new LogField(placeholder.group(2), kind));
                pattern.append(Pattern.quote(text.substring(from, placeholder.start())))
                        .append('(')
                        .append(kind.pattern)
                        .append(')');
                from = placeholder.end();
            }
            pattern.append(Pattern.quote(text.substring(from)));
            return new Template(
                    text, Pattern.compile(pattern.toString(), Pattern.DOTALL), List.copyOf(fields), isFromC);
        }

        /** Returns the template as an SLF4J format. */
        String format() {
            return PLACEHOLDER.matcher(text).replaceAll("{}");
        }
    }

    /** A matched catalog entry with its field values, in text order. */
    public record Match(LogCatalogEntry message, Map<LogField, String> fields) {}

    /** Returns all entries in catalog order. */
    public static List<LogCatalogEntry> all() {
        return CatalogHolder.ALL;
    }

    /**
     * Finds the catalog entry for an SLF4J call. The format identifies the entry, and the arguments are its fields. A
     * call that composes its text passes key-value pairs instead: first {@code id}, then the fields.
     *
     * @param arguments the arguments of the format, or {@code null}
     * @param pairs the key-value pairs, or {@code null}
     * @return the match, or {@code null} if the message is not in the catalog
     */
    public static Match of(final String format, final Object[] arguments, final List<KeyValuePair> pairs) {
        if (pairs != null) {
            return of(pairs);
        }
        if (LIBKNET_FORMAT.equals(format)) {
            return find(MessageFormatter.basicArrayFormat(format, arguments));
        }
        final Map.Entry<LogCatalogEntry, Template> entry = CatalogHolder.BY_FORMAT.get(format);
        return entry == null ? null : entry.getKey().match(entry.getValue(), i -> arguments[i]);
    }

    private static Match of(final List<KeyValuePair> pairs) {
        final LogCatalogEntry message = byId(String.valueOf(pairs.getFirst().value));
        if (message == null) {
            return null;
        }
        final Map<LogField, String> fields = new LinkedHashMap<>();
        for (final KeyValuePair pair : pairs) {
            final String value = String.valueOf(pair.value).strip();
            message.templates.stream()
                    .flatMap(template -> template.fields.stream())
                    .filter(field -> field.name.equals(pair.key) && !value.isEmpty())
                    .forEach(field -> fields.put(field, value));
        }
        return new Match(message, fields);
    }

    /** Returns the entry with this id, or {@code null} if there is none. */
    public static LogCatalogEntry byId(final String id) {
        return all().stream()
                .filter(message -> message.id.equals(id))
                .findFirst()
                .orElse(null);
    }

    /**
     * Finds the catalog entry for a message of which only the text is known, such as a line of a log file.
     *
     * @param text the message without its log line prefix
     * @return the match, or {@code null} if the message is not in the catalog
     */
    public static Match find(final String text) {
        for (final LogCatalogEntry message : CatalogHolder.ALL) {
            for (final Template template : message.templates) {
                final Matcher matcher = template.pattern.matcher(text);
                if (matcher.matches()) {
                    return message.match(template, i -> matcher.group(i + 1));
                }
            }
        }
        return null;
    }

    private Match match(final Template template, final IntFunction<Object> values) {
        final Map<LogField, String> fields = new LinkedHashMap<>();
        for (int i = 0; i < template.fields.size(); i++) {
            if (!template.fields.get(i).name.isEmpty()) {
                fields.put(
                        template.fields.get(i), String.valueOf(values.apply(i)).strip());
            }
        }
        return new Match(this, fields);
    }

    /** Loads the catalog lazily, since most engines never use it. */
    private static final class CatalogHolder {
        private static final List<LogCatalogEntry> ALL = read();
        private static final Map<String, Map.Entry<LogCatalogEntry, Template>> BY_FORMAT = new HashMap<>();

        static {
            for (final LogCatalogEntry message : ALL) {
                message.templates.forEach(template -> BY_FORMAT.put(template.format(), Map.entry(message, template)));
            }
        }

        private static List<LogCatalogEntry> read() {
            final List<LogCatalogEntry> messages = new ArrayList<>();
            List<Template> templates = new ArrayList<>();
            String part = "";
            for (final String line : TextFiles.lines(LogCatalogEntry.class.getResourceAsStream(LIST))) {
                if (line.startsWith("[")) {
                    part = line.substring(1, line.length() - 1);
                } else if (line.startsWith("  ")) {
                    templates.add(Template.of(line.strip()));
                } else if (!line.isEmpty() && !line.startsWith("#")) {
                    final String[] idAndHelp = line.split(": ", 2);
                    templates = new ArrayList<>();
                    messages.add(new LogCatalogEntry(
                            part, idAndHelp[0], idAndHelp[1], Collections.unmodifiableList(templates)));
                }
            }
            return List.copyOf(messages);
        }
    }
}
