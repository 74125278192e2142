package org.gatun.engine.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import org.gatun.engine.config.model.CryptoAlgorithms;
import org.gatun.engine.config.model.CryptoSettings;
import org.gatun.engine.config.model.SharedKey;
import org.gatun.engine.config.model.TransportKind;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.config.parser.ConfigurationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class CryptoDefaultsTest {
    private static ConfigFile file(final String totem) throws ConfigurationException {
        return ConfigFile.parse(
                "x.conf", ("totem {\n" + totem.replace(';', '\n') + "\n}\n").getBytes(StandardCharsets.UTF_8));
    }

    private static CryptoSettings read(final String totem) throws ConfigurationException {
        return CryptoConfigReader.read(file(totem), TransportKind.KNET, SharedKey.NONE);
    }

    /** The last two columns are corosync 3.2.0 with and without {@code --enable-unencrypted}, whether or not it then starts. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        version: 2                                      | aes256 sha256 | none none     | aes256 sha256
        secauth: off                                    | none none     | none none     | none none
        secauth: on                                     | aes256 sha256 | aes256 sha256 | aes256 sha256
        crypto_cipher: none;crypto_hash: none           | none none     | none none     | none none
        crypto_hash: sha1                               | none sha1     | none sha1     | aes256 sha1
        crypto_cipher: aes128                           | aes128 sha256 | aes128 none   | aes128 sha256
        secauth: off;crypto_hash: sha1                  | none sha1     | none sha1     | none sha1
        crypto_cipher: aes-128-cbc;crypto_hash: sha256  | aes128 sha256 | none sha256   | aes256 sha256
        """)
    void shouldChooseTheAlgorithms(final String totem, final String gatun, final String lenient, final String strict)
            throws ConfigurationException {
        final CryptoSettings settings = read(totem + ";key: " + "k".repeat(200));
        final CryptoAlgorithms plain = CryptoAlgorithms.ofCorosync(file(totem).keys(), CryptoAlgorithms.NONE);
        final CryptoAlgorithms enforced =
                CryptoAlgorithms.ofCorosync(file(totem).keys(), CryptoAlgorithms.STANDARD);
        assertEquals(gatun, settings.cipher() + ' ' + settings.hash());
        assertEquals(lenient, plain.cipher() + ' ' + plain.hash());
        assertEquals(strict, enforced.cipher() + ' ' + enforced.hash());
    }

    @Test
    void shouldNotEncryptOverATransportThatCannot() throws ConfigurationException {
        assertEquals(
                CryptoAlgorithms.NONE,
                CryptoAlgorithms.of(file("transport: udpu").keys()));
    }

    @Test
    void shouldNameBothRemediesWithoutAKey() {
        final String message = assertThrows(ConfigurationException.class, () -> read("keyfile: /nonexistent"))
                .getMessage();
        assertTrue(message.contains("corosync-keygen") && message.contains("secauth: off"), message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"yes", "On", "on # comment", "1", ""})
    void shouldRefuseAnotherValueOfSecauth(final String value) {
        assertEquals(
                "parse error in config: x.conf:2: totem.secauth: expected on or off, but \"" + value
                        + "\" was given. C corosync takes that for off",
                assertThrows(ConfigurationException.class, () -> read("secauth: " + value))
                        .getMessage());
    }
}
