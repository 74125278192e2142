package org.gatun.tools.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ExplainToolTest {
    private static final Path DOCS = Path.of("..", "docs", "MESSAGES.md");

    /** To update the documentation, paste the output of {@code bin/gatun explain}. */
    @Test
    void shouldMatchMessagesDocumentation() throws IOException {
        final String docs = Files.readString(DOCS);
        assertEquals(ExplainTool.markdown(), docs.substring(docs.indexOf("## Ring membership")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Dec 24 08:30:00.123 [4711] alpha corosync warning [TOTEM ] Token has not been received in 2250 ms",
                "Dec 24 08:30:00 alpha corosync[4711]:   [TOTEM ] Token has not been received in 2250 ms",
                "Token has not been received in 2250 ms",
                "token-late"
            })
    void shouldFindTheMessageOfALine(final String line) {
        assertEquals("token-late", ExplainTool.find(line).id());
    }

    /** These lines are logged by corosync 3.1.7 but never by Gatun. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        engine-starting     | [MAIN  ] Corosync Cluster Engine 3.1.7 starting up
        engine-failed       | [MAIN  ] Corosync Cluster Engine exiting with status 8 at main.c:1445.
        members             | [QUORUM] Members[3]: 1 2 3
        decryption-failed   | [KNET  ] nsscrypto: Digest does not match. Check crypto key and configuration.
        decryption-failed   | [KNET  ] rx: Unable to decrypt packet from 10.0.0.2:5405 (size 1232)!
        mtu-changed         | [KNET  ] link: Resetting MTU for link 0 because host 2 joined
        client-disconnected | [MAIN  ] event_send retuned -32, expected 56!
        """)
    void shouldRecognizeCorosyncLogLines(final String id, final String line) {
        assertEquals(id, ExplainTool.find(line).id());
    }

    @Test
    void shouldReturnNullForUnknownLine() {
        assertNull(ExplainTool.find("[CPG   ] something else"));
    }
}
