package org.gatun.engine.config.parser;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

/** A file as editors save it gives the clean file's keys, or an error that names the cause. */
final class SavedFileTest {
    private static final String CLEAN = "# A cluster\ntotem {\n  token: 5000\n}\n";

    private static void assertRead(final byte[] text) throws ConfigurationException {
        assertEquals(5000, ConfigFile.parse("x.conf", text).keys().getU32("totem.token", 0));
    }

    private static void assertRefused(final String place, final String cause, final byte[] text) {
        final String message = assertThrows(ConfigurationException.class, () -> ConfigFile.parse("x.conf", text))
                .getMessage();
        assertTrue(message.contains(place) && message.contains(cause), message);
    }

    @Test
    void shouldReadWhatCorosyncReads() throws ConfigurationException {
        assertRead(CLEAN.replace("\n", "\r\n").getBytes(UTF_8));
        assertRead((CLEAN.strip().replace("\n", "\r\n") + '\r').getBytes(UTF_8));
        assertRead(CLEAN.strip().replace("  ", "\t").getBytes(UTF_8));
        assertRead(CLEAN.replace("A cluster", "M\u00fcnchen").getBytes(ISO_8859_1));
    }

    @Test
    void shouldNameTheCauseOtherwise() {
        assertRefused("x.conf:1:", "byte order mark", ('\ufeff' + CLEAN).getBytes(UTF_8));
        assertRefused("x.conf:1:", "UTF-16", CLEAN.getBytes(UTF_16));
        assertRefused("x.conf:1:", "carriage return", CLEAN.replace('\n', '\r').getBytes(UTF_8));
        assertRefused("x.conf:3:", "U+00A0", CLEAN.replace("  ", "\u00a0 ").getBytes(UTF_8));
        assertRefused(
                "x.conf:3:", "U+200B", CLEAN.replace("token", "to\u200bken").getBytes(UTF_8));
        assertRefused("x.conf:3:", "U+202F", CLEAN.replace("5000", "5\u202f000").getBytes(UTF_8));
        assertRefused(
                "x.conf:2:", "U+200B", CLEAN.replace("totem", "\u200btotem").getBytes(UTF_8));
    }

    @Test
    void shouldFindKeysThatALaterLineOverrides() throws ConfigurationException {
        final String text =
                "totem {/token: 1/token: 2/join: 3/join: 3/interface {/ttl: 1/ttl: 2/}/interface {/linknumber: 1/ttl: 3/}/}";
        assertEquals(
                List.of(
                        new ConfigFile.Repetition("totem.token", "x:2", "x:3"),
                        new ConfigFile.Repetition("totem.interface.ttl", "x:7", "x:8")),
                ConfigFile.parse("x", text.replace('/', '\n').getBytes(UTF_8)).repetitions());
    }
}
