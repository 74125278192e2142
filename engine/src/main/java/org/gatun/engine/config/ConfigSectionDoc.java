package org.gatun.engine.config;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.gatun.engine.config.parser.TextFiles;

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
        final Iterator<String> lines = TextFiles.lines(ConfigSectionDoc.class.getResourceAsStream("keys.txt"))
                .iterator();
        final List<ConfigSectionDoc> sections = new ArrayList<>();
        List<Key> keys = new ArrayList<>();
        while (lines.hasNext()) {
            final String line = lines.next();
            if (line.startsWith("[")) {
                keys = new ArrayList<>();
                final String name = line.substring(1, line.length() - 1);
                sections.add(new ConfigSectionDoc(name, lines.next(), Collections.unmodifiableList(keys)));
            } else if (!line.isEmpty() && !line.startsWith("#")) {
                final String[] parts = line.split(": |;", 3);
                keys.add(new Key(
                        parts[0], parts[1], parts[2].strip(), lines.next().strip()));
            }
        }
        return List.copyOf(sections);
    }
}
