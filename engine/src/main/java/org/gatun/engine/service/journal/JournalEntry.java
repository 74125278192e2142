package org.gatun.engine.service.journal;

import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;

/**
 * One observation of one node. Its text is the kind and then the fields, in printable ASCII: {@code formed; at
 * 1700000000000; ring 1.2c; before 1.28; members 1 2; exited 3}. An empty or zero field is omitted. Immutable.
 */
public final class JournalEntry {
    /** The length at which a text field is cut. */
    public static final int TEXT_MAX = 300;

    private static final String SEPARATOR = "; ";

    /** What has happened. "The text" is {@link JournalField#TEXT}. */
    public enum Kind {
        /** The engine started. */
        START,
        /** A ring was formed. The entry is replaced until a ring has finished its synchronisation. */
        FORMED,
        /** The votes changed within a ring. The text says how. */
        VOTES,
        /** Delivery resumed after a long time, without a new ring. */
        STALL,
        /** The configuration was reloaded. The text has its version, if any. */
        RELOAD,
        /** A reload was refused. The text is the reason. */
        REFUSAL,
        /** The engine exited. The text is the reason. */
        EXIT,
        /** Another node has left the ring. The text is the reason. */
        PEER_EXIT,
        /** The last saved state of an engine that recorded no exit. It may have run for any time after that. */
        CRASH,
        /** A node was renamed or removed. The text is the name that it had until then. */
        FORMER_NAME,
        /** Earlier entries could not be read. The text is the reason. */
        DAMAGE,
        /** The present state of a running engine, always last. The text says why the journal cannot be saved. */
        NOW,
        /** The last saved state of an engine, always last. */
        SAVED;

        private final String label = name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private final Kind kind;
    private final EnumMap<JournalField, String> fields;

    /** Creates an entry without fields. */
    public JournalEntry(final Kind kind) {
        this(kind, new EnumMap<>(JournalField.class));
    }

    private JournalEntry(final Kind kind, final EnumMap<JournalField, String> fields) {
        this.kind = kind;
        this.fields = fields;
    }

    /**
     * Parses untrusted text. Unknown fields from later versions are ignored.
     *
     * @return the entry, or empty if its kind is unknown or a field is invalid
     */
    static Optional<JournalEntry> parse(final String text) {
        final String[] parts = text.split(SEPARATOR, -1);
        final EnumMap<JournalField, String> fields = new EnumMap<>(JournalField.class);
        for (final JournalField field : JournalField.values()) {
            for (final String part : parts) {
                if (part.startsWith(field.label) && part.startsWith(" ", field.label.length())) {
                    fields.put(field, part.substring(field.label.length() + 1));
                    if (!field.accepts(fields.get(field))) {
                        return Optional.empty();
                    }
                }
            }
        }
        for (final Kind kind : Kind.values()) {
            if (kind.label.equals(parts[0])) {
                return Optional.of(new JournalEntry(kind, fields));
            }
        }
        return Optional.empty();
    }

    public Kind kind() {
        return kind;
    }

    public boolean has(final JournalField field) {
        return fields.containsKey(field);
    }

    /** Returns whether a field has the value {@code no}. */
    public boolean denies(final JournalField field) {
        return text(field).equals("no");
    }

    /** Returns a field, or an empty string if it is absent. */
    public String text(final JournalField field) {
        return fields.getOrDefault(field, "");
    }

    /** Returns a numeric field, or 0 if it is absent. */
    public long number(final JournalField field) {
        return has(field) ? Long.parseLong(text(field)) : 0;
    }

    /** Returns a new list of the node ids in the given fields. */
    public List<Integer> nodes(final JournalField... lists) {
        final List<Integer> nodes = new ArrayList<>();
        for (final JournalField field : lists) {
            if (has(field)) {
                for (final String id : text(field).split(" ", -1)) {
                    nodes.add((int) Long.parseLong(id));
                }
            }
        }
        return nodes;
    }

    /** Returns the nodes that left the previous ring, even if they have joined again. */
    public List<Integer> left() {
        return nodes(JournalField.ANNOUNCED, JournalField.EXITED, JournalField.MISSING);
    }

    /** Returns the milliseconds since an earlier entry, at least 0. A step of the clock counts only between runs. */
    public long msSince(final JournalEntry earlier) {
        final long stepMs = kind == Kind.START ? 0 : number(JournalField.STEP) - earlier.number(JournalField.STEP);
        return Math.max(0, number(JournalField.AT) - earlier.number(JournalField.AT) - stepMs);
    }

    /** Returns this state at the time of a later entry. Service that was stopped still is. */
    public JournalEntry advancedTo(final JournalEntry later) {
        return with(JournalField.AT, later.number(JournalField.AT))
                .with(JournalField.STEP, later.number(JournalField.STEP))
                .with(
                        JournalField.STOPPED,
                        has(JournalField.STOPPED) ? number(JournalField.STOPPED) + later.msSince(this) : 0);
    }

    /** Returns a copy of another kind. */
    public JournalEntry as(final Kind other) {
        return new JournalEntry(other, fields);
    }

    /** Returns a copy with a text field, in which separators and unprintable characters are replaced. */
    public JournalEntry with(final JournalField field, final String text) {
        return put(field, sanitize(text));
    }

    /** Returns a copy with a numeric field. */
    public JournalEntry with(final JournalField field, final long number) {
        return put(field, number == 0 ? "" : Long.toString(number));
    }

    /** Returns a copy with a field of node ids. */
    public JournalEntry with(final JournalField field, final Collection<Integer> nodes) {
        final StringJoiner ids = new StringJoiner(" ");
        for (final int id : nodes) {
            ids.add(Integer.toUnsignedString(id));
        }
        return put(field, ids.toString());
    }

    /** Returns text as a field would hold it. */
    public static String sanitize(final String text) {
        final char[] chars =
                text.substring(0, Math.min(text.length(), TEXT_MAX)).toCharArray();
        for (int i = 0; i < chars.length; i++) {
            chars[i] = chars[i] == ';' ? ',' : chars[i] < ' ' || chars[i] > '~' || chars[i] == '|' ? '?' : chars[i];
        }
        return new String(chars);
    }

    private JournalEntry put(final JournalField field, final String value) {
        if (value.equals(text(field))) {
            return this;
        }
        final EnumMap<JournalField, String> copy = new EnumMap<>(fields);
        if (value.isEmpty()) {
            copy.remove(field);
        } else {
            copy.put(field, value);
        }
        return new JournalEntry(kind, copy);
    }

    @Override
    public String toString() {
        final StringBuilder text = new StringBuilder(kind.label);
        for (final Map.Entry<JournalField, String> field : fields.entrySet()) {
            text.append(SEPARATOR).append(field.getKey().label).append(' ').append(field.getValue());
        }
        return text.toString();
    }
}
