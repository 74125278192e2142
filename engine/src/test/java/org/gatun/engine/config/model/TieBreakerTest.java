package org.gatun.engine.config.model;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TieBreakerTest {
    /** Membership must prefer the partition that votequorum makes quorate. */
    @ParameterizedTest
    @CsvSource({
        "lowest, 1, 2",
        "lowest, -2147483648, 2147483647",
        "lowest, -1, 1",
        "highest, 2, 1",
        "highest, 2147483647, -2147483648",
        "highest, 1, -1"
    })
    void shouldRankIdsAsSignedNumbers(final String text, final int winner, final int loser) {
        final TieBreaker tieBreaker = TieBreaker.parse(text);
        assertTrue(tieBreaker.precedenceOf(winner) > tieBreaker.precedenceOf(loser));
        assertTrue(tieBreaker.precedenceOf(loser) >= 0);
    }
}
