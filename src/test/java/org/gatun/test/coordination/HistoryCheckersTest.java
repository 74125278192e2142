package org.gatun.test.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.gatun.test.coordination.LockChecker.Fault;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Gives both checkers good and bad histories. A semicolon separates lines, and an empty violation means none. */
class HistoryCheckersTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
        read during a write | a=w@5 | 1 w PUT a 0;2 r GET a 0;3 r RETURN 0;4 w RETURN 5 |
        late write | a=v@5,a=w@6 | 1 w PUT a 0;2 v PUT a 0;3 v RETURN 5;8 r GET a 0;9 r RETURN 0 a=w@6 |
        write without effect | '' | 1 w PUT a 0;2 r GET a 0;3 r RETURN 0 |
        deletion without result | a=w@5,a=@6 | 1 w PUT a 0;2 w RETURN 5;3 d DELETE a 0;4 r GET a 0;5 r RETURN 0 |
        failed comparison | a=w@5 | 1 w PUT a 0;2 c COMPARE_AND_SET a 0;3 c RETURN 0 |
        additions | counter=3@5,counter=7@6 | 1 x ADD counter 3;2 y ADD counter 4;3 y RETURN 7 |
        listing and watch | a=w@5,b=v@8 | 1 w PUT a 0;1 v PUT b 0;2 l LIST a 0;3 l RETURN 6 a=w@5;4 x WATCH * 6;5 x RETURN 9 b=v@8 |
        stale read | a=w@5 | 1 w PUT a 0;2 w RETURN 5;3 r GET a 0;4 r RETURN 0 | not linearizable
        read goes back | a=w@5 | 1 w PUT a 0;2 r GET a 0;3 r RETURN 0 a=w@5;4 s GET a 0;5 s RETURN 0 | not linearizable
        read of the future | a=w@5 | 1 r GET a 0;2 r RETURN 0 a=w@5;3 w PUT a 0 | not linearizable
        uncommitted read | '' | 1 w PUT a 0;2 r GET a 0;3 r RETURN 0 a=w@5 | not linearizable
        lost write | '' | 1 w PUT a 0;2 w RETURN 5 | not linearizable
        reordered keys | b=v@4,a=w@5 | 1 w PUT a 0;2 w RETURN 5;3 v PUT b 0 | not linearizable
        wrongly failed comparison | '' | 1 c COMPARE_AND_SET a 0;2 c RETURN 0 | not linearizable
        wrongly failed deletion | a=w@5 | 1 w PUT a 0;2 w RETURN 5;3 d DELETE a 0;4 d RETURN 0 | not linearizable
        torn listing | a=w@5,b=v@6 | 1 w PUT a 0;1 v PUT b 0;2 l LIST a 0;3 l RETURN 6 b=v@6 | not linearizable
        revision of a listing | a=w@5 | 1 w PUT a 0;2 l LIST a 0;3 l RETURN 4 a=w@5 | not linearizable
        write twice | a=w@5,a=w@6 | 1 w PUT a 0 | no call is left
        addition twice | counter=3@5,counter=6@6 | 1 x ADD counter 3 | no call is left
        deletion twice | a=w@5,a=@6,a=v@7,a=@8 | 1 w PUT a 0;1 v PUT a 0;1 d DELETE a 0 | no call is left
        ignored condition | a=w@5,a=c@6 | 1 w PUT a 0;2 c COMPARE_AND_SET a 0 | the condition was false
        deletion of nothing | a=@5 | 1 d DELETE a 0 | the condition was false
        denied effect | a=c@5 | 1 c COMPARE_AND_SET a 0;2 c RETURN 0 | wrong result
        wrong sum | counter=3@5 | 1 x ADD counter 3;2 x RETURN 4 | wrong result
        revision repeats | a=w@5,a=v@5 | 1 w PUT a 0;1 v PUT a 0 | a revision does not grow
        watch skips | a=w@5,a=v@6 | 1 w PUT a 0;1 v PUT a 0;2 x WATCH * 0;3 x RETURN 6 a=v@6 | a watch differs
        watch repeats | a=w@5 | 1 w PUT a 0;2 x WATCH * 5;3 x RETURN 5 a=w@5 | a watch differs
        watch reorders | a=w@5,a=v@6 | 1 w PUT a 0;1 v PUT a 0;2 x WATCH * 0;3 x RETURN 6 a=v@6,a=w@5 | a watch differs
        watch goes back | '' | 2 x WATCH * 5;3 x RETURN 4 | a watch has gone back
        """)
    void shouldJudgeCalls(final String name, final String log, final String lines, final String violation) {
        assertVerdict(violation, () -> StoreChecker.check(List.of(), Change.parse(log), calls(lines)));
    }

    /** Process p is killed at time 100. A fault hits it from 40 to 60. The end of a grant has the time at which it was last held. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
        in turn | 2 a GRANT l 5 1;3 a RELEASED 3 | 4 b GRANT l 6 1 |
        two locks | 2 a GRANT l 5 1 | 4 b GRANT m 6 1 |
        paused | 2 a GRANT l 5 1;55 a LOST 41 | 50 b GRANT l 6 1 |
        paused before its first check | 54 a GRANT l 5 1;55 a LOST 1 | 50 b GRANT l 6 1 |
        killed | 70 a GRANT l 5 69 | 101 b GRANT l 6 1 |
        closed | 70 a GRANT l 5 69;104 a LOST 101 | 102 b GRANT l 6 1 |
        overlap | 2 a GRANT l 5 1;5 a RELEASED 5 | 4 b GRANT l 6 1 | two holders
        overlap during a fault | 2 a GRANT l 5 1;55 a LOST 51 | 50 b GRANT l 6 1 | two holders
        stale grant after a pause | 54 a GRANT l 5 1;56 a LOST 55 | 50 b GRANT l 6 1;51 b RELEASED 51 | two holders
        overlap before the kill | 2 a GRANT l 5 1 | 50 b GRANT l 6 1 | two holders
        overlap while closing | 70 a GRANT l 5 69;104 a LOST 103 | 102 b GRANT l 6 1 | two holders
        never told | 50 a GRANT l 6 1 | 2 b GRANT l 5 1 | two holders
        overlap with a later one | 2 a GRANT l 5 1;9 a RELEASED 9 | 50 b GRANT l 6 1;4 c GRANT l 7 1 | two holders
        lost after the fault | 2 a GRANT l 5 1;61 a LOST 60 | 70 b GRANT l 6 1 | lost without a fault
        bystander loses | 2 a GRANT l 5 1 | 2 b GRANT m 6 1;50 b LOST 49 | lost without a fault
        token twice | 2 a GRANT l 5 1;3 a RELEASED 3 | 4 b GRANT l 5 1 | a token was given twice
        token falls | 52 a GRANT l 5 51;55 a LOST 54 | 4 b GRANT l 6 1;5 b RELEASED 5 | a token does not grow
        """)
    void shouldJudgeGrants(final String name, final String p, final String q, final String violation) {
        final History history = new History().add("p", text(p), 100).add("q", text(q), Call.NEVER);
        assertVerdict(violation, () -> LockChecker.check(history.grants(), List.of(new Fault("p", 40, 60))));
    }

    @Test
    void shouldContinueFromTheKeysOfAnEarlierCheck() {
        final List<Change> keys = StoreChecker.check(List.of(), Change.parse("a=w@5"), calls("1 w PUT a 0"));
        assertEquals(keys, StoreChecker.check(keys, List.of(), calls("2 r GET a 0;3 r RETURN 0 a=w@5")));
        assertVerdict("not linearizable", () -> StoreChecker.check(keys, List.of(), calls("2 r GET a 0;3 r RETURN 0")));
    }

    private static List<Call> calls(final String lines) {
        return new History().add("p", text(lines), Call.NEVER).callsAt(Call.NEVER);
    }

    @Test
    void shouldIgnoreAnIncompleteLineAndErrorsAfterAKill() {
        final History history = new History().add("p", "2 p ERROR early\n6 w PUT a 0\n7 p ERROR late\n8 w RET", 5);
        assertEquals(List.of("2 p ERROR early"), history.errors());
        assertEquals(Call.NEVER, history.callsAt(Call.NEVER).getFirst().returnedNs());
    }

    private static String text(final String lines) {
        return lines.replace(";", " \n") + " \n";
    }

    private static void assertVerdict(final String violation, final Runnable check) {
        if (violation == null) {
            check.run();
        } else {
            final Executable failing = check::run;
            final String message = assertThrows(AssertionError.class, failing).getMessage();
            assertTrue(message.startsWith(violation), message);
        }
    }
}
