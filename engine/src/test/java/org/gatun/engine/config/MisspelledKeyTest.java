package org.gatun.engine.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.config.parser.ConfigurationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class MisspelledKeyTest {
    /** Parses a file that sets only the given key, with one line for each of its sections. */
    private static List<MisspelledKey> find(final String key) throws ConfigurationException {
        final String text = key.replace(".", " {\n") + ": 1\n" + "}\n".repeat(key.split("[.]").length - 1);
        return MisspelledKey.findAll(ConfigFile.parse("corosync.conf", text.getBytes(StandardCharsets.UTF_8)));
    }

    @ParameterizedTest
    @CsvSource({
        "totem.crypto_cypher, totem.crypto_cipher",
        "totem.Crypto-cipher, totem.crypto_cipher",
        "totem.tokne, totem.token",
        "totem.interface.token, totem.token",
        "token, totem.token",
        "nodelist.node.votes, nodelist.node.quorum_votes",
        "totem.two_node, quorum.two_node",
        "totem.quorum.provider, quorum.provider",
        "totem.knet_link_priority, totem.interface.knet_link_priority",
        "quorum.device.net.timeout, quorum.device.timeout",
        "quorum.provder, quorum.provider",
        "qourum.provider, quorum.provider",
        "quorum.two_nodes, quorum.two_node",
        "nodelist.node.ring0_adr, nodelist.node.ring0_addr"
    })
    void shouldSuggestTheClosestKey(final String key, final String suggestion) throws ConfigurationException {
        assertEquals(
                List.of(suggestion),
                find(key).stream().map(MisspelledKey::suggestion).toList());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "totem.token",
                "nodelist.node.ring3_addr",
                "nodelist.node.site",
                "nodelist.node.zone",
                "quorum.device.net.hots",
                "quorum.device.heuristics.timeout",
                "resources.system.memory_used.max",
                "application.token"
            })
    void shouldAcceptKnownKeysAndThoseOfOtherPrograms(final String key) throws ConfigurationException {
        assertEquals(List.of(), find(key));
    }

    @Test
    void shouldNameTheFileAndLine() throws ConfigurationException {
        assertEquals(
                "is unknown and has no effect (corosync.conf:2); did you mean quorum.provider?",
                find("quorum.provder").getFirst().describe());
    }
}
