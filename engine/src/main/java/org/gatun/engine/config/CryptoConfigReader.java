package org.gatun.engine.config;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.model.CryptoAlgorithms;
import org.gatun.engine.config.model.CryptoSettings;
import org.gatun.engine.config.model.SharedKey;
import org.gatun.engine.config.model.TransportKind;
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

    /**
     * Reads the settings.
     *
     * @param current the key in use. It is reused if unchanged, so that there is only one copy to erase later
     */
    static CryptoSettings read(final ConfigFile file, final TransportKind transport, final SharedKey current)
            throws ConfigurationException {
        final ConfigMap keys = file.keys();
        final String secauth = keys.getString(CryptoAlgorithms.SECAUTH, "on");
        if (!secauth.equals("on") && !secauth.equals("off")) {
            throw file.invalid(
                    CryptoAlgorithms.SECAUTH,
                    "expected on or off, but \"" + secauth + "\" was given. C corosync takes that for off");
        }
        final CryptoAlgorithms algorithms = CryptoAlgorithms.of(keys);
        if (algorithms.hasCipher() && !algorithms.hasHash()) {
            throw file.invalid(CryptoAlgorithms.CIPHER, "encryption requires a crypto_hash other than none");
        }
        // Before the key is read, because a missing key file would hide the real mistake.
        if (transport != TransportKind.KNET && algorithms.hasHash()) {
            throw file.invalid(
                    "totem.transport",
                    transport.configValue() + " does not support encryption or authentication; use knet");
        }
        SharedKey key = algorithms.hasHash() ? key(file) : SharedKey.NONE;
        if (key.isSameAs(current)) {
            key.erase();
            key = current;
        }
        return new CryptoSettings(
                keys.getString("totem.crypto_model", "nss"), algorithms.cipher(), algorithms.hash(), key);
    }

    /** Returns the path of the key file, or {@code null} if the key is given inline in the configuration. */
    public static Path keyFile(final ConfigFile file) throws ConfigurationException {
        return file.keys().get("totem.key") == null || file.keys().getString(KEY_FILE) != null
                ? file.path(KEY_FILE, DEFAULT_KEY_FILE)
                : null;
    }

    private static SharedKey key(final ConfigFile file) throws ConfigurationException {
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
        return new SharedKey(MemorySegment.ofArray(inline.toBytes()));
    }

    private static SharedKey keyFromFile(final ConfigFile file, final Path path) throws ConfigurationException {
        // A read into the heap would leave a copy in the JDK's temporary direct buffer.
        final MemorySegment bytes = Arena.ofAuto().allocate(KEY_LENGTH_MAX);
        try (FileChannel channel = FileChannel.open(path)) {
            final ByteBuffer buffer = bytes.asByteBuffer();
            while (channel.read(buffer) > 0) {
                continue;
            }
            if (buffer.position() < KEY_LENGTH_MIN) {
                throw file.invalid(
                        KEY_FILE,
                        path + " contains only " + buffer.position() * 8 + " bits, but at least " + KEY_LENGTH_MIN * 8
                                + " are required");
            }
            return new SharedKey(bytes.asSlice(0, buffer.position()));
        } catch (final IOException e) {
            final String remedies = CryptoAlgorithms.areUnstated(file.keys())
                    ? ". knet encrypts by default: run corosync-keygen and copy the key to all nodes, or add \"secauth: off\" to the totem section on all nodes"
                    : "";
            throw file.invalid(KEY_FILE, "cannot open " + path + ": " + FileErrorFormatter.reason(e) + remedies);
        } finally {
            bytes.fill((byte) 0);
        }
    }
}
