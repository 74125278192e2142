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
                "key: s3cret\ns3cret=\n%s",
                "# previous key: s3cret and other words\n#%s\n# s3cret",
                "keyfile: %s",
                "%s",
                "\u00c2\u00a0key: %s"
            })
    void shouldRemoveAKeyHoweverItIsWritten(final String line) {
        final String configuration = "totem {\n" + line.formatted(KEY) + "\n}\n";
        final KeyRedactor redactor = new KeyRedactor(configuration);
        // Nothing quotes a comment.
        final String quote = line.startsWith("#") ? "" : "but is \"" + KEY + "\"\n";
        final String redacted = redactor.configuration() + redactor.redact("totem.key (str) = " + KEY + "\n" + quote);
        assertFalse(redacted.contains("s3cret"), redacted);
    }

    @Test
    void shouldRemoveAKeyThatIsOnlyInTheEngineOrInAFileOfWideCharacters() {
        assertEquals(
                "debug totem.key (str) = (removed)\n", new KeyRedactor("").redact("debug totem.key (str) = s3cret\n"));
        final String wide =
                new String(("key: " + KEY).getBytes(StandardCharsets.UTF_16LE), StandardCharsets.ISO_8859_1);
        assertEquals("key: (removed)", new KeyRedactor(wide).configuration());
    }

    @Test
    void shouldKeepEverythingElse() {
        final String configuration =
                "totem {\r\n  keyfile: /etc/corosync/keys/of/this/cluster\n\n  name: alpha.rack12.north.example.org\n}\n";
        final KeyRedactor redactor = new KeyRedactor("# A comment\n" + configuration);
        assertEquals("#(removed)\n" + configuration, redactor.configuration());
        assertEquals("warning  totem.key: has changed", redactor.redact("warning  totem.key: has changed"));
    }
}
