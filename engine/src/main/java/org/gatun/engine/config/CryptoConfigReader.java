package org.gatun.engine.config;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.model.CryptoSettings;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.config.parser.ConfigurationException;
import org.gatun.engine.config.parser.FileErrorFormatter;

/** Reads the crypto options of the {@code totem} section and, if needed, the secret key. */
public final class CryptoConfigReader {
    /** The key file that is used when neither {@code totem.keyfile} nor {@code totem.key} is configured. */
    static final Path DEFAULT_KEY_FILE = Path.of("/etc/corosync/authkey");

    /** The minimum key length in bytes. */
    public static final int KEY_LENGTH_MIN = 128;
    /** The maximum key length in bytes. The rest of a longer key file is ignored. */
    public static final int KEY_LENGTH_MAX = 4096;

    private static final String KEY_FILE = "totem.keyfile";

    private CryptoConfigReader() {}

    static CryptoSettings read(final ConfigFile file) throws ConfigurationException {
        final ConfigMap keys = file.keys();
        final boolean secauth = "on".equals(keys.getString("totem.secauth"));
        // aes-256-cbc is an alias of aes256.
        final String cipher = keys.getString("totem.crypto_cipher", secauth ? "aes256" : "none")
                .replace("-cbc", "")
                .replace("-", "");
        final String hash = keys.getString("totem.crypto_hash", secauth ? "sha256" : "none");
        if (!cipher.equals("none") && hash.equals("none")) {
            throw file.invalid("totem.crypto_cipher", "encryption requires a crypto_hash other than none");
        }
        final boolean enabled = !hash.equals("none");
        return new CryptoSettings(
                keys.getString("totem.crypto_model", "nss"), cipher, hash, enabled ? key(file) : new byte[0]);
    }

    /** Returns the path of the key file, or {@code null} if the key is given inline in the configuration. */
    public static Path keyFile(final ConfigFile file) throws ConfigurationException {
        return file.keys().get("totem.key") == null || file.keys().getString(KEY_FILE) != null
                ? file.path(KEY_FILE, DEFAULT_KEY_FILE)
                : null;
    }

    private static byte[] key(final ConfigFile file) throws ConfigurationException {
        final Path path = keyFile(file);
        if (path != null) {
            return keyFromFile(file, path);
        }
        final ConfigValue inline = file.keys().get("totem.key");
        // The terminating NUL is part of the key, as in corosync.
        if (inline.length() < KEY_LENGTH_MIN || inline.length() > KEY_LENGTH_MAX) {
            throw file.invalid(
                    "totem.key",
                    "must have " + (KEY_LENGTH_MIN - 1) + " to " + (KEY_LENGTH_MAX - 1) + " characters, but has "
                            + (inline.length() - 1));
        }
        return inline.toBytes();
    }

    private static byte[] keyFromFile(final ConfigFile file, final Path path) throws ConfigurationException {
        final byte[] bytes = new byte[KEY_LENGTH_MAX];
        final int length;
        try (InputStream stream = Files.newInputStream(path)) {
            length = stream.readNBytes(bytes, 0, bytes.length);
        } catch (final IOException e) {
            throw file.invalid(KEY_FILE, "cannot open " + path + ": " + FileErrorFormatter.reason(e));
        }
        if (length < KEY_LENGTH_MIN) {
            throw file.invalid(
                    KEY_FILE,
                    path + " contains only " + length * 8 + " bits, but at least " + KEY_LENGTH_MIN * 8
                            + " are required");
        }
        return Arrays.copyOf(bytes, length);
    }
}
