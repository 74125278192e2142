package org.gatun.engine.totem;

import java.nio.charset.StandardCharsets;

/** The Totem process groups that the engine uses. Each message is prefixed with its group's name. */
public enum GroupName {
    /** The group for the executive messages of all services. */
    SERVICES("a"),
    /** The group for service synchronisation. */
    SYNC("sync");

    private final byte[] bytes;

    GroupName(final String text) {
        bytes = text.getBytes(StandardCharsets.US_ASCII);
    }

    /** Returns the length of the name in bytes. */
    public int length() {
        return bytes.length;
    }

    /** Returns the byte of the name at the given index. */
    public byte byteAt(final int index) {
        return bytes[index];
    }
}
