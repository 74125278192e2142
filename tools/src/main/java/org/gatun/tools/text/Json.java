package org.gatun.tools.text;

/**
 * A minimal streaming writer for one JSON document. It does not check that the calls produce a valid structure. Not
 * thread-safe.
 */
public final class Json {
    private final StringBuilder text = new StringBuilder();
    private boolean needsComma;

    private Json open(final char bracket) {
        separate();
        text.append(bracket);
        needsComma = false;
        return this;
    }

    private Json close(final char bracket) {
        text.append(bracket);
        needsComma = true;
        return this;
    }

    private void separate() {
        if (needsComma) {
            text.append(',');
        }
    }

    public Json object() {
        return open('{');
    }

    public Json endObject() {
        return close('}');
    }

    public Json array() {
        return open('[');
    }

    public Json endArray() {
        return close(']');
    }

    public Json name(final String name) {
        separate();
        quote(name);
        text.append(':');
        needsComma = false;
        return this;
    }

    public Json value(final String value) {
        separate();
        quote(value);
        needsComma = true;
        return this;
    }

    /** Writes a number or boolean without quotes. */
    public Json plain(final Object value) {
        separate();
        text.append(value);
        needsComma = true;
        return this;
    }

    public Json field(final String name, final String value) {
        return name(name).value(value);
    }

    public Json field(final String name, final long value) {
        return name(name).plain(value);
    }

    public Json field(final String name, final boolean value) {
        return name(name).plain(value);
    }

    private void quote(final String value) {
        text.append('"');
        for (int i = 0; i < value.length(); i++) {
            final char c = value.charAt(i);
            if (c == '"' || c == '\\') {
                text.append('\\').append(c);
            } else if (c < 0x20) {
                text.append("\\u00").append(c < 0x10 ? "0" : "").append(Integer.toHexString(c));
            } else {
                text.append(c);
            }
        }
        text.append('"');
    }

    /** Returns the JSON text written so far. */
    @Override
    public String toString() {
        return text.toString();
    }
}
