package org.gatun.tools.check;

import java.util.List;
import java.util.Locale;
import org.gatun.engine.config.HostCheck;
import org.gatun.engine.config.HostResolver;
import org.gatun.engine.config.model.NodeEntry;
import org.gatun.engine.config.parser.VisibleText;
import org.gatun.tools.text.Json;

/**
 * An error, warning or note produced by a configuration check.
 *
 * @param key the subject: a configuration key, a node or a file name
 * @param text the description, with locations as {@code file:line}
 */
public record CheckFinding(Level level, String key, String text) {
    /** The subject of the findings of {@link #ofHost}. */
    static final String HOST = "this host";

    /** The severity of a finding. */
    public enum Level {
        /** The cluster, or part of it, will not work. */
        ERROR,
        /** The cluster will work, but probably not as intended. */
        WARNING,
        /** The finding is for information only, and needs no action. */
        NOTE
    }

    static CheckFinding error(final String key, final String text) {
        return new CheckFinding(Level.ERROR, key, text);
    }

    static CheckFinding warning(final String key, final String text) {
        return new CheckFinding(Level.WARNING, key, text);
    }

    static CheckFinding note(final String key, final String text) {
        return new CheckFinding(Level.NOTE, key, text);
    }

    /** Returns a warning for each way in which this host differs from its entry; see {@link HostCheck#problems}. */
    static List<CheckFinding> ofHost(final List<NodeEntry> nodes, final int nodeId, final HostResolver host) {
        return HostCheck.problems(nodes, nodeId, /* isIdFixed= */ false, host).stream()
                .map(text -> warning(HOST, text))
                .toList();
    }

    boolean isNote() {
        return level == Level.NOTE;
    }

    /** Returns the finding as a JSON object. */
    public Json json() {
        return new Json()
                .put("level", level.name().toLowerCase(Locale.ROOT))
                .put("key", key)
                .put("text", text);
    }

    /** Returns the finding as an indented line of a list. */
    public String line() {
        return VisibleText.of("  %-9s%s: %s".formatted(level.name().toLowerCase(Locale.ROOT), key, text));
    }
}
