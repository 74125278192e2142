package org.gatun.impl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StateAnswerTest {
    /** Parses the flags S (synchronized) and U (in use), the ring, the position and the line. */
    private static StateAnswer answer(final String text) {
        final String[] words = text.split(" ", -1);
        return new StateAnswer(
                0,
                words[0].contains("S"),
                /* isQuorate= */ true,
                words[0].contains("U"),
                Long.parseLong(words[1]),
                Long.parseLong(words[2]),
                Long.parseLong(words[3]));
    }

    @ParameterizedTest
    @CsvSource({
        "- 8 10 1, S 4 10 2, true",
        "- 4 10 1, S 8 1 2, false",
        "- 8 10 1, SU 4 1 2, false",
        "- 4 1 1, S 0 0 2, true",
        "- 0 0 1, S 0 0 2, false",
        "SU 8 1 1, SU 4 10 2, true",
        "SU 8 10 1, SU 4 10 1, false",
        "SU 8 10 2, SU 8 10 1, true",
        "SU 8 10 1, SU 8 10 2, false"
    })
    void shouldDisplaceOnlyAWorseStateThatIsNotInUse(
            final String challenger, final String holder, final boolean expected) {
        assertEquals(expected, answer(challenger).displaces(answer(holder)));
    }
}
