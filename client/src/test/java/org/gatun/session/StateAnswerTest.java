package org.gatun.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StateAnswerTest {
    /** Parses the flags S (synchronized) and Q (quorate), the ring, the position and the line. */
    private static StateAnswer answer(final String text) {
        final String[] words = text.split(" ", -1);
        return new StateAnswer(
                0,
                words[0].contains("S"),
                words[0].contains("Q"),
                Long.parseLong(words[1]),
                Long.parseLong(words[2]),
                Long.parseLong(words[3]));
    }

    @ParameterizedTest
    @CsvSource({
        "- 8 10 1, S 4 10 2, true",
        "- 4 10 1, S 8 1 2, false",
        "Q 8 10 1, SQ 4 1 2, false",
        "Q 4 1 1, SQ 8 0 2, true",
        "Q 8 0 1, SQ 4 0 2, false",
        "SQ 8 1 1, SQ 4 10 2, true",
        "SQ 8 10 1, SQ 4 10 1, false",
        "SQ 8 10 2, SQ 8 10 1, true",
        "SQ 8 10 1, SQ 8 10 2, false"
    })
    void shouldDisplaceOnlyAWorseStateThatIsNotInUse(
            final String challenger, final String holder, final boolean expected) {
        assertEquals(expected, answer(challenger).displaces(answer(holder)));
    }
}
