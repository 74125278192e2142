package org.gatun.engine.totem.srp.token;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.foreign.MemorySegment;
import java.util.List;
import org.gatun.engine.totem.srp.wire.OrfToken;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class VisitEndTest {
    private static final int INPUTS = 9;

    /** Each row is checked for both values of every input that has a dash. Together the rows cover all 512 cases. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # mayPark, missing, requests, mayHold, fcc, installs, delay, burst, parked
              1 0 0 - - - - - - | PARK
              0 - 0 1 0 0 - - - | HOLD_IDLE
              1 1 0 1 0 0 - - - | HOLD_IDLE
              - - 1 1 - - - - - | HOLD
              0 - 0 1 1 - - - - | HOLD
              1 1 0 1 1 - - - - | HOLD
              0 - 0 1 0 1 - - - | HOLD
              1 1 0 1 0 1 - - - | HOLD
              - - 1 0 - - 1 - - | DELAY
              0 - 0 0 - - 1 - - | DELAY
              1 1 0 0 - - 1 - - | DELAY
              0 - 0 0 - - 0 1 0 | PACE
              1 1 0 0 - - 0 1 0 | PACE
              - - 1 0 - - 0 - - | PASS
              0 - 0 0 - - 0 0 - | PASS
              1 1 0 0 - - 0 0 - | PASS
              0 - 0 0 - - 0 1 1 | PASS
              1 1 0 0 - - 0 1 1 | PASS
            """)
    void shouldFollowTheTable(final String row, final VisitEnd expected) {
        final int dash = row.indexOf('-');
        if (dash >= 0) {
            shouldFollowTheTable(row.replaceFirst("-", "0"), expected);
            shouldFollowTheTable(row.replaceFirst("-", "1"), expected);
            return;
        }
        final List<Integer> in =
                List.of(row.split(" ")).stream().map(Integer::valueOf).toList();
        assertEquals(INPUTS, in.size());
        final OrfToken token = new OrfToken(MemorySegment.ofArray(new byte[OrfToken.LENGTH_MAX]));
        token.seq = in.get(1);
        token.entries = in.get(2);
        token.fcc = in.get(4);
        token.parked = in.get(8) == 1;
        assertEquals(
                expected,
                VisitEnd.of(token, in.get(0) == 1, in.get(3) == 1, in.get(5) == 1, in.get(6), in.get(7) - 1),
                row);
    }
}
