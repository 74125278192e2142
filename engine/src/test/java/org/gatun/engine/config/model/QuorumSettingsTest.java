package org.gatun.engine.config.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.config.parser.ConfigurationException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each case gives the votes of the nodes, and the quorum section with slashes for line ends. */
final class QuorumSettingsTest {
    private static ConfigFile file(final String votes, final String options) throws ConfigurationException {
        final StringBuilder text = new StringBuilder("quorum {/provider: corosync_votequorum/" + options + "/}/");
        text.append("nodelist {/");
        int id = 0;
        for (final String vote : votes.isEmpty() ? new String[0] : votes.split(" ")) {
            text.append("node {/nodeid: " + ++id + "/quorum_votes: " + vote + "/}/");
        }
        final byte[] bytes = (text + "}/").replace('/', '\n').getBytes(StandardCharsets.UTF_8);
        return ConfigFile.parse("file", bytes);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1 1 1   | provider: corosync_magic                        | provider
            ''      | ''                                              | expected_votes
            1 1     | two_node: 1/device {/model: net/}               | two_node
            1 1     | last_man_standing: 1/device {/model: net/}      | last_man_standing
            1 1     | auto_tie_breaker: 1/device {/model: net/}       | auto_tie_breaker
            1 1     | allow_downscale: 1/device {/model: net/}        | allow_downscale
            1 1 1   | auto_tie_breaker: 1/last_man_standing: 1        | auto_tie_breaker
            1 1 1   | expected_votes: 3/device {/model: net/}         | device.votes
            2 1     | device {/model: net/}                           | device.votes
            1 1 1   | expected_votes: 4/device {/model: net/votes: 3/} | device.votes
            """)
    void shouldRefuseToStartWithConflict(final String votes, final String options, final String key) {
        final ConfigurationException e =
                assertThrows(ConfigurationException.class, () -> QuorumSettings.check(file(votes, options)));
        assertEquals(20, e.exitStatus());
        assertTrue(e.getMessage().matches(".*file(:\\d+)?: quorum." + key + ": .*"), e.getMessage());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1 1     | two_node: 1/expected_votes: 2                   | ''
            1 1 1 1 | auto_tie_breaker: 1/auto_tie_breaker_node: 9 4  | ''
            1 1 1   | auto_tie_breaker: 1/wait_for_all: 1             | ''
            1 1 1   | last_man_standing: 1/wait_for_all: 1            | ''
            1 1 1   | expected_votes: 5                               | ''
            1 1     | device {/model: net/votes: 1/}                  | ''
            1       | device {/model: net/votes: 1/}                  | ''
            2 0     | device {/model: net/}                           | ''
            254 255 | ''                                              | ''
            255 255 | ''                                              | WARNING nodelist
            1 1 1   | two_node: 1                                     | WARNING two_node
            1 1     | two_node: 1/auto_tie_breaker: 1                 | WARNING two_node
            1 1 1   | auto_tie_breaker: 1                             | WARNING auto_tie_breaker
            2 1     | auto_tie_breaker: 1                             | WARNING auto_tie_breaker
            1 1     | auto_tie_breaker: 1/auto_tie_breaker_node: 0    | WARNING auto_tie_breaker_node
            1 1     | auto_tie_breaker: 1/auto_tie_breaker_node: 3    | WARNING auto_tie_breaker_node
            1 1     | auto_tie_breaker: 1/auto_tie_breaker_node: 2,1  | WARNING auto_tie_breaker_node
            1 1 1   | expected_votes: 2                               | WARNING expected_votes
            1 1 1   | expected_votes: 3/device {/model: net/votes: 1/} | WARNING expected_votes
            1 1 1   | expected_votes: 6                               | WARNING expected_votes
            1 1     | expected_votes: 3/two_node: 1                   | WARNING expected_votes
            1 1 1   | last_man_standing: 1                            | WARNING last_man_standing
            2 1 1   | last_man_standing: 1/wait_for_all: 1            | WARNING last_man_standing
            1 1     | two_node: 1/wait_for_all: 0                     | NOTE wait_for_all
            1 1     | auto_tie_breaker_node: 1                        | NOTE auto_tie_breaker_node
            1 1     | votes: 2                                        | NOTE votes
            1 1 1   | expected_votes: 2/allow_downscale: 1            | NOTE expected_votes, NOTE allow_downscale
            """)
    void shouldAcceptAndNameDangerousSettings(final String votes, final String options, final String problems)
            throws ConfigurationException {
        final ConfigFile file = file(votes, options);
        QuorumSettings.check(file);
        assertEquals(
                problems,
                QuorumSettings.of(file.keys()).problems().stream()
                        .map(problem -> problem.level() + " " + problem.key().replace("quorum.", ""))
                        .collect(Collectors.joining(", ")));
    }
}
