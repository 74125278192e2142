package org.gatun.engine.journal;

import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.gatun.engine.config.model.KnetLink;

/**
 * One observation of one node. Its text is the kind and then the fields, in printable ASCII: {@code formed; at
 * 1700000000000; ring 1.2c; before 1.28; members 1 2; exited 3}. An empty or zero field is omitted. Each is parsed once,
 * into the type of its {@link JournalField}. Tools only quote {@link JournalField#TEXT}, so its wording may change. Immutable.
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
        /** Links to members have changed their state, or other links to them are in use. */
        LINK,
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
    private final EnumMap<JournalField, Object> fields;

    /** Creates an entry without fields. */
    public JournalEntry(final Kind kind) {
        this(kind, new EnumMap<>(JournalField.class));
    }

    private JournalEntry(final Kind kind, final EnumMap<JournalField, Object> fields) {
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
        final EnumMap<JournalField, Object> fields = new EnumMap<>(JournalField.class);
        for (final JournalField field : JournalField.values()) {
            for (final String part : parts) {
                if (part.startsWith(field.label) && part.startsWith(" ", field.label.length())) {
                    final Object value = field.parse(part.substring(field.label.length() + 1));
                    if (value == null) {
                        return Optional.empty();
                    }
                    fields.put(field, value);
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

    /** Returns a field about quorum or the quorum device. */
    public VoteState state(final JournalField field) {
        return (VoteState) fields.getOrDefault(field, VoteState.UNKNOWN);
    }

    /** Returns whether such a field is {@link VoteState#YES}. */
    public boolean affirms(final JournalField field) {
        return state(field) == VoteState.YES;
    }

    /** Returns whether such a field is {@link VoteState#NO}. */
    public boolean denies(final JournalField field) {
        return state(field) == VoteState.NO;
    }

    /** Returns a field as text, or an empty string if it is absent. */
    public String text(final JournalField field) {
        return JournalField.format(fields.getOrDefault(field, ""));
    }

    /** Returns a numeric field, or 0 if it is absent. */
    public long number(final JournalField field) {
        return (Long) fields.getOrDefault(field, 0L);
    }

    /** Returns a new list of the node ids in the given fields. */
    public List<Integer> nodes(final JournalField... lists) {
        return items(Integer.class, lists);
    }

    /** Returns a new list of the links in the given fields. */
    public List<KnetLink> links(final JournalField... lists) {
        return items(KnetLink.class, lists);
    }

    private <T> List<T> items(final Class<T> type, final JournalField... lists) {
        final List<T> items = new ArrayList<>();
        for (final JournalField field : lists) {
            ((List<?>) fields.getOrDefault(field, List.of())).forEach(item -> items.add(type.cast(item)));
        }
        return items;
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
        return put(field, text.isEmpty() ? null : sanitize(text));
    }

    /** Returns a copy with a numeric field. */
    public JournalEntry with(final JournalField field, final long number) {
        return put(field, number == 0 ? null : number);
    }

    /** Returns a copy with a field of node ids. */
    public JournalEntry with(final JournalField field, final Collection<Integer> nodes) {
        return put(field, nodes.isEmpty() ? null : List.copyOf(nodes));
    }

    /** Returns a copy with a field about quorum or the quorum device. */
    public JournalEntry with(final JournalField field, final VoteState state) {
        return put(field, state == VoteState.UNKNOWN ? null : state);
    }

    /** Returns a copy with a field of links, of which it keeps the first 32. */
    public JournalEntry withLinks(final JournalField field, final List<KnetLink> links) {
        return put(
                field,
                links.isEmpty()
                        ? null
                        : links.stream().limit(JournalField.LINKS_MAX).toList());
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

    /** Returns a copy with a value, or without the field if that is {@code null}. */
    private JournalEntry put(final JournalField field, final Object value) {
        if (Objects.equals(value, fields.get(field))) {
            return this;
        }
        final EnumMap<JournalField, Object> copy = new EnumMap<>(fields);
        if (value == null) {
            copy.remove(field);
        } else {
            copy.put(field, value);
        }
        return new JournalEntry(kind, copy);
    }

    @Override
    public String toString() {
        final StringBuilder text = new StringBuilder(kind.label);
        for (final Map.Entry<JournalField, Object> field : fields.entrySet()) {
            text.append(SEPARATOR)
                    .append(field.getKey().label)
                    .append(' ')
                    .append(JournalField.format(field.getValue()));
        }
        return text.toString();
    }
}
