package org.gatun.engine.config;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The documentation of one {@code corosync.conf} section, loaded from {@code keys.txt}, from which the manuals are
 * generated. Descriptions put configuration words in backticks. Immutable.
 *
 * @param name the dotted path of the section
 */
public record ConfigSectionDoc(String name, String description, List<Key> keys) {
    /**
     * The documentation of one key.
     *
     * @param values the allowed values, or a description of their format
     * @param defaultValue the default value, or empty if there is none
     */
    public record Key(String name, String values, String defaultValue, String description) {}

    /** Prefixes under which any key is accepted: the options of corosync-qdevice, and user and group ids. */
    private static final List<String> UNCHECKED_PREFIXES = List.of("quorum.device.", "uidgid.");

    /**
     * Returns whether one of the sections lists the key or mentions it in a description.
     *
     * @param key the full cmap key, including any link or node number
     */
    public static boolean isListed(final List<ConfigSectionDoc> sections, final String key) {
        final String name = key.substring(key.lastIndexOf('.') + 1).replaceFirst("^ring[1-7]_addr$", "ring0_addr");
        return UNCHECKED_PREFIXES.stream().anyMatch(key::startsWith)
                || sections.stream()
                        .filter(section -> key.startsWith(section.name + '.'))
                        .flatMap(section -> section.keys.stream())
                        .anyMatch(known -> known.name.equals(name) || known.description.contains('`' + name + '`'));
    }

    /** Loads the documentation of all sections of {@code corosync.conf}. */
    public static List<ConfigSectionDoc> all() {
        final List<ConfigSectionDoc> sections = new ArrayList<>();
        try (BufferedReader reader = new BufferedReader(new InputStreamReader(
                ConfigSectionDoc.class.getResourceAsStream("keys.txt"), StandardCharsets.UTF_8))) {
            for (String line = reader.readLine(); line != null; line = reader.readLine()) {
                if (line.startsWith("[")) {
                    sections.add(new ConfigSectionDoc(
                            line.substring(1, line.length() - 1), reader.readLine(), new ArrayList<>()));
                } else if (!line.isEmpty() && !line.startsWith("#")) {
                    final int colon = line.indexOf(": ");
                    final int semicolon = line.indexOf(';', colon);
                    sections.getLast()
                            .keys
                            .add(new Key(
                                    line.substring(0, colon),
                                    line.substring(colon + 2, semicolon),
                                    line.substring(semicolon + 1).strip(),
                                    reader.readLine().strip()));
                }
            }
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        return sections.stream()
                .map(section -> new ConfigSectionDoc(section.name, section.description, List.copyOf(section.keys)))
                .toList();
    }
}
