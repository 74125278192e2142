package org.gatun.tools.corosync;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.gatun.client.Cmap;
import org.gatun.client.CmapType;
import org.gatun.client.CmapValue;
import org.gatun.client.CsException;
import org.gatun.ipc.api.CsError;
import org.gatun.tools.cli.ToolFailure;
import org.gatun.tools.cli.ToolOutput;

/** The operations of {@code corosync-cmapctl} that modify the map. Not thread-safe. */
record CmapEdits(Cmap cmap, ToolOutput output) {

    /**
     * Parses a value and sets a key to it.
     *
     * @throws ToolFailure if the value is invalid or the key cannot be set
     */
    void set(final String key, final String type, final String value) {
        final CmapValue parsed = CmapValueFormat.parse(type, value);
        // Like the C tool, which cannot mmap an empty file, rejects an empty binary value.
        final boolean isEmptyBinary = parsed.type() == CmapType.BINARY && parsed.bytes().length == 0;
        ToolFailure.check(
                isEmptyBinary ? CsError.INVALID_PARAM : cmap.set(key, parsed), "Failed to set key " + key + ". Error ");
    }

    /**
     * Deletes a key.
     *
     * @throws ToolFailure if the key cannot be deleted
     */
    void delete(final String key) {
        ToolFailure.check(cmap.delete(key), "Can't delete key " + key + ". Error ");
    }

    /** Deletes all keys with a prefix. Reports each key that cannot be deleted and continues. */
    void deletePrefix(final String prefix) throws CsException {
        cmap.keys(prefix).forEach(this::deleteOrWarn);
    }

    private void deleteOrWarn(final String key) {
        try {
            delete(key);
        } catch (final ToolFailure e) {
            output.error(e.getMessage());
        }
    }

    /**
     * Applies the lines of a settings file. An unreadable file is reported but is not a failure.
     *
     * @throws ToolFailure at the first line whose key cannot be set
     */
    void load(final String file) throws CsException {
        final String text;
        try {
            text = Files.readString(Path.of(file), StandardCharsets.UTF_8);
        } catch (final IOException e) {
            output.error("Couldn't open file.: " + ToolFailure.reason(e));
            return;
        }
        for (final String line : text.split("[\r\n]+")) {
            final String setting = line.stripLeading();
            if (!setting.isEmpty() && setting.charAt(0) != '#') {
                load(setting.split(" +", 4));
            }
        }
    }

    private void load(final String[] words) throws CsException {
        final String key = words[0];
        if (key.startsWith("^^")) {
            deletePrefix(key.substring(2));
        } else if (key.startsWith("^")) {
            deleteOrWarn(key.substring(1));
        } else if (words.length < 3 || words[2].isEmpty()) {
            throw new ToolFailure("Both type and value for key " + key + " are required");
        } else {
            set(key, words[1], words[2]);
        }
    }
}
