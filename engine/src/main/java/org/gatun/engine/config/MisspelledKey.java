package org.gatun.engine.config;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.log.Loggers;
import org.slf4j.Logger;

/**
 * An unknown key whose name is close to that of a known one, or that belongs in another section. Like C corosync, the engine stores
 * unknown keys without reading them. Immutable.
 *
 * @param key the full cmap key
 * @param location the file and line that set it
 * @param suggestion the closest known key, without a link or node number
 */
public record MisspelledKey(String key, String location, String suggestion) {
    private static final Logger LOG = Loggers.get("MAIN");
    /** Names of at least this length may differ by two edits, and shorter ones by one. */
    private static final int LONG_NAME = 6;

    /** The paths in which the engine reads only the keys of the manual. Other programs, and further sections, have their own names. */
    private static final Pattern CLOSED_PATH = Pattern.compile(
            "(totem|quorum|nodelist|system|gatun|interface|node|device)\\.(?!device\\.heuristics\\.).*|(logging\\.)?[^.]*");

    /** Returns the misspelled keys of a file, ordered by name. */
    public static List<MisspelledKey> findAll(final ConfigFile file) {
        final List<ConfigSectionDoc> sections = ConfigSectionDoc.all();
        final List<String> known = sections.stream()
                .flatMap(section -> section.keys().stream().map(key -> section.name() + '.' + key.name()))
                .toList();
        final List<MisspelledKey> found = new ArrayList<>();
        for (final String key : file.keys().list("")) {
            final String path = key.replaceAll("[.][0-9]+[.]", ".");
            if (file.sets(key) && !known.contains(path)) {
                misplaced(path, known)
                        .or(() -> ConfigSectionDoc.isListed(sections, key) ? Optional.empty() : closest(path, known))
                        .ifPresent(suggestion -> found.add(new MisspelledKey(key, file.where(key), suggestion)));
            }
        }
        return found;
    }

    private static Optional<String> misplaced(final String path, final List<String> known) {
        final String section = path.substring(0, path.lastIndexOf('.') + 1);
        final String name = path.substring(section.length());
        return known.stream()
                .filter(key -> key.endsWith('.' + name) || (key.startsWith(section) && key.endsWith('_' + name)))
                .filter(_ -> CLOSED_PATH.matcher(path).matches())
                .min(Comparator.comparingInt(key -> editDistance(path, key)));
    }

    private static Optional<String> closest(final String path, final List<String> known) {
        final int maxEdits = path.length() - path.lastIndexOf('.') > LONG_NAME ? 2 : 1;
        return known.stream()
                .filter(key -> editDistance(path, key) <= maxEdits)
                .min(Comparator.comparingInt(key -> editDistance(path, key)));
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

    /** Logs a warning for each misspelled or repeated key of a file. */
    public static void logAll(final ConfigFile file) {
        for (final ConfigFile.Repetition repeated : file.repetitions()) {
            LOG.warn(
                    "Key {} is set twice: {} has no effect, because {} overrides it",
                    repeated.key(),
                    repeated.ignored(),
                    repeated.used());
        }
        for (final MisspelledKey found : findAll(file)) {
            LOG.warn(
                    "Key {} is unknown and has no effect ({}); did you mean {}?",
                    found.key,
                    found.location,
                    found.suggestion);
        }
    }
}
