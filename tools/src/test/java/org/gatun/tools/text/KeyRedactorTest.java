package org.gatun.tools.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class KeyRedactorTest {
    private static final String KEY = "s3cret:".repeat(10) + " $1 # " + "s3cret-".repeat(10);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\tkey: %s\r",
                "# key: %s",
                "Key = %s",
                "kye: %s",
                "key %s",
                "totem { key: %s }",
                "key:\n  %s",
                "\u00c2\u00a0key: %s"
            })
    void shouldRemoveAKeyHoweverItIsWritten(final String line) {
        final String configuration = "totem {\n" + line.formatted(KEY) + "\n}\n";
        final String redacted = new KeyRedactor(configuration)
                .redact(configuration + "totem.key (str) = " + KEY + "\nbut is \"" + KEY + "\"\n");
        assertFalse(redacted.contains("s3cret"), redacted);
    }

    @Test
    void shouldRemoveAKeyThatIsOnlyInTheEngineOrInAFileOfWideCharacters() {
        assertEquals(
                "debug totem.key (str) = (removed)\n", new KeyRedactor("").redact("debug totem.key (str) = s3cret\n"));
        final String wide =
                new String(("key: " + KEY).getBytes(StandardCharsets.UTF_16LE), StandardCharsets.ISO_8859_1);
        assertEquals("key: (removed)", new KeyRedactor(wide).redact(wide));
    }

    @Test
    void shouldKeepEverythingElse() {
        final String configuration = "# " + "A long comment. ".repeat(10)
                + "\ntotem {\n  keyfile: /etc/corosync/authkey\n  token: 3000\n}\n";
        assertEquals(configuration, new KeyRedactor(configuration).redact(configuration));
    }
}
