package org.gatun.engine.config;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.log.Loggers;
import org.slf4j.Logger;

/**
 * An unknown key whose name is close to that of a known one. Like C corosync, the engine stores unknown keys without
 * reading them, so a misspelled {@code crypto_cipher} turns encryption off. Immutable.
 *
 * @param key the full cmap key
 * @param location the file and line that set it
 * @param suggestion the closest known key, without a link or node number
 */
public record MisspelledKey(String key, String location, String suggestion) {
    private static final Logger LOG = Loggers.get("MAIN");
    /** Names of at least this length may differ by two edits, and shorter ones by one. */
    private static final int LONG_NAME = 6;

    /** Returns the misspelled keys of a file, ordered by name. */
    public static List<MisspelledKey> findAll(final ConfigFile file) {
        final List<ConfigSectionDoc> sections = ConfigSectionDoc.all();
        final List<MisspelledKey> found = new ArrayList<>();
        for (final String key : file.keys().list("")) {
            if (file.sets(key) && !ConfigSectionDoc.isListed(sections, key)) {
                final String path = key.replaceAll("[.][0-9]+[.]", ".");
                final int maxEdits = path.length() - path.lastIndexOf('.') > LONG_NAME ? 2 : 1;
                sections.stream()
                        .flatMap(section -> section.keys().stream().map(known -> section.name() + '.' + known.name()))
                        .filter(known -> editDistance(path, known) <= maxEdits)
                        .min(Comparator.comparingInt(known -> editDistance(path, known)))
                        .ifPresent(known -> found.add(new MisspelledKey(key, file.where(key), known)));
            }
        }
        return found;
    }

    /** Returns the optimal string alignment distance (Damerau 1964), in which a transposition is one edit. */
    private static int editDistance(final String a, final String b) {
        final int[][] edits = new int[a.length() + 1][b.length() + 1];
        for (int i = 0; i <= a.length(); i++) {
            for (int j = 0; j <= b.length(); j++) {
                if (i == 0 || j == 0) {
                    edits[i][j] = i + j;
                    continue;
                }
                final int substituted = edits[i - 1][j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                edits[i][j] = Math.min(substituted, 1 + Math.min(edits[i - 1][j], edits[i][j - 1]));
                if (i > 1 && j > 1 && a.charAt(i - 1) == b.charAt(j - 2) && a.charAt(i - 2) == b.charAt(j - 1)) {
                    edits[i][j] = Math.min(edits[i][j], edits[i - 2][j - 2] + 1);
                }
            }
        }
        return edits[a.length()][b.length()];
    }

    /** Returns the problem, its location and the suggestion as a phrase that follows the key. */
    public String describe() {
        return "is unknown and has no effect (" + location + "); did you mean " + suggestion + '?';
    }

    /** Logs a warning for each misspelled key of a file. */
    public static void logAll(final ConfigFile file) {
        for (final MisspelledKey found : findAll(file)) {
            LOG.warn(
                    "Key {} is unknown and has no effect ({}); did you mean {}?",
                    found.key,
                    found.location,
                    found.suggestion);
        }
    }
}
