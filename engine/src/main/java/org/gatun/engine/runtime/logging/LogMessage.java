package org.gatun.engine.runtime.logging;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An entry of the log message catalog {@code messages.txt}: an id, what the message means and what to do. Log lines
 * keep corosync's format and carry no id, so entries are matched by text. Immutable.
 *
 * @param part the catalog section
 * @param id a stable id that survives changes to the text
 * @param help the explanation, with configuration and command-line words in backticks
 */
public record LogMessage(String part, String id, String help, List<Form> forms) {
    private static final String LIST = "messages.txt";

    /** A named variable part of a message. */
    public record Fact(String name, Kind kind) {
    }

    /** The type of a field. */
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
     * @param facts the field of each group in the pattern; those with an empty name are ignored
     * @param isOfC whether C corosync or libknet writes this text, so that Gatun need not contain it
     */
    public record Form(String text, Pattern pattern, List<Fact> facts, boolean isOfC) {
        private static final String OF_C = "C: ";
        private static final Pattern PLACE = Pattern.compile("\\{(#?)(\\w*)((?:\\.\\.\\.)?)}");

        static Form of(final String line) {
            final boolean isOfC = line.startsWith(OF_C);
            final String text = isOfC ? line.substring(OF_C.length()) : line;
            final StringBuilder pattern = new StringBuilder();
            final List<Fact> facts = new ArrayList<>();
            final Matcher place = PLACE.matcher(text);
            int from = 0;
            while (place.find()) {
                final Kind kind =
                    place.group(1).isEmpty() ? Kind.TEXT : place.group(3).isEmpty() ? Kind.NUMBER : Kind.NUMBERS;
                facts.add(new Fact(place.group(2), kind));
                pattern.append(Pattern.quote(text.substring(from, place.start()))).append('(').append(kind.pattern)
                    .append(')');
                from = place.end();
            }
            pattern.append(Pattern.quote(text.substring(from)));
            return new Form(text, Pattern.compile(pattern.toString(), Pattern.DOTALL), List.copyOf(facts), isOfC);
        }
    }

    /** A matched catalog entry with its field values, in text order. */
    public record Found(LogMessage message, Map<Fact, String> facts) {
    }

    /** Returns all entries in catalog order. */
    public static List<LogMessage> all() {
        return Known.ALL;
    }

    /**
     * Finds the catalog entry for a message.
     *
     * @param text the message without its log line prefix
     * @return the match, or {@code null} if the message is not in the catalog
     */
    public static Found find(final String text) {
        for (final LogMessage message : Known.ALL) {
            for (final Form form : message.forms) {
                final Matcher matcher = form.pattern.matcher(text);
                if (matcher.matches()) {
                    final Map<Fact, String> facts = new LinkedHashMap<>();
                    for (int i = 0; i < form.facts.size(); i++) {
                        if (!form.facts.get(i).name.isEmpty()) {
                            facts.put(form.facts.get(i), matcher.group(i + 1).strip());
                        }
                    }
                    return new Found(message, facts);
                }
            }
        }
        return null;
    }

    /** Loads the catalog lazily, since most engines never use it. */
    private static final class Known {
        private static final List<LogMessage> ALL = read();

        private static List<LogMessage> read() {
            final List<LogMessage> messages = new ArrayList<>();
            try (BufferedReader reader = new BufferedReader(
                new InputStreamReader(LogMessage.class.getResourceAsStream(LIST), StandardCharsets.UTF_8))) {
                String part = "";
                for (String line = reader.readLine(); line != null; line = reader.readLine()) {
                    if (line.startsWith("[")) {
                        part = line.substring(1, line.length() - 1);
                    } else if (line.startsWith("  ")) {
                        messages.getLast().forms.add(Form.of(line.strip()));
                    } else if (!line.isEmpty() && !line.startsWith("#")) {
                        final int colon = line.indexOf(": ");
                        messages.add(new LogMessage(part, line.substring(0, colon), line.substring(colon + 2),
                            new ArrayList<>()));
                    }
                }
            } catch (final IOException e) {
                throw new UncheckedIOException(e);
            }
            return messages.stream().map(message ->
                new LogMessage(message.part, message.id, message.help, List.copyOf(message.forms))).toList();
        }
    }
}
