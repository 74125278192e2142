package org.gatun.test.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Checks the checker with valid and falsified histories. Each register begins with version 0 and the value "-". */
class LinearizabilityCheckerTest {
    /** Writes "a" during the time from 10 to 20. */
    private static final Operation FIRST = write("a", 10, 20, 1, "-");

    private static Operation write(
            final String value, final long from, final long to, final long version, final String replaced) {
        return Operation.invoked(value, /* isWrite= */ true, from).returned(to, version, replaced, 100 + version);
    }

    private static Operation unknownWrite(final String value, final long from) {
        return Operation.invoked(value, /* isWrite= */ true, from);
    }

    private static Operation read(final long from, final long to, final long version, final String value) {
        return Operation.invoked("read" + from, /* isWrite= */ false, from).returned(to, version, value, 0);
    }

    private static Operation withToken(final Operation write, final long token) {
        return write.returned(write.returnedNs(), write.version(), write.observed(), token);
    }

    private static void check(final Operation... history) {
        LinearizabilityChecker.check(0, "-", List.of(history));
    }

    private static void checkTokens(final Operation... history) {
        LinearizabilityChecker.checkFencingTokens(List.of(history));
    }

    private static void assertViolation(final String expected, final Executable check) {
        final String message = assertThrows(AssertionError.class, check).getMessage();
        assertTrue(message.startsWith(expected), message);
    }

    @Test
    void shouldAcceptConcurrentCallsInAnyOrder() {
        check(FIRST, write("b", 5, 15, 2, "a"), read(11, 30, 0, "-"), read(12, 13, 1, "a"), read(6, 14, 1, "a"));
    }

    @Test
    void shouldAcceptAWriteWithoutAResultThatTakesEffectLateOrNever() {
        check(unknownWrite("x", 1), unknownWrite("y", 2), FIRST, read(30, 31, 1, "a"), read(40, 41, 2, "x"));
    }

    @Test
    void shouldAcceptAVersionThatNoCallObserved() {
        check(unknownWrite("late", 50), unknownWrite("x", 1), unknownWrite("y", 2), read(30, 31, 2, "y"));
    }

    /** The survivor has seen version 2. Its own "x" was pending at the cut, and the others committed "c" in its place. */
    @Test
    void shouldAllowOnlyTheEntriesAfterTheLastKnownOneToDifferInARecoveredState() {
        final List<Operation> lost =
                List.of(FIRST, write("b", 21, 22, 2, "a"), unknownWrite("x", 23), write("c", 24, 40, 3, "b"));
        LinearizabilityChecker.checkRecovered(2, 2, "b", lost);
        LinearizabilityChecker.checkRecovered(2, 3, "c", lost);
        LinearizabilityChecker.checkRecovered(2, 3, "x", lost);
        assertViolation("recovered a", () -> LinearizabilityChecker.checkRecovered(2, 1, "a", lost));
        assertViolation("recovered x", () -> LinearizabilityChecker.checkRecovered(2, 2, "x", lost));
        assertViolation("recovered b", () -> LinearizabilityChecker.checkRecovered(2, 3, "b", lost));
        assertViolation("recovered y", () -> LinearizabilityChecker.checkRecovered(2, 3, "y", lost));
    }

    @Test
    void shouldRejectALostWrite() {
        assertViolation("two values of one version", () -> check(FIRST, write("b", 30, 40, 1, "-")));
    }

    @Test
    void shouldRejectDivergedReplicas() {
        assertViolation("two values of one version", () -> check(FIRST, unknownWrite("x", 1), read(11, 12, 1, "x")));
    }

    @Test
    void shouldRejectAStaleRead() {
        assertViolation("not linearizable", () -> check(FIRST, read(21, 22, 0, "-")));
    }

    @Test
    void shouldRejectReadsThatGoBackDuringAWrite() {
        assertViolation("not linearizable", () -> check(FIRST, read(11, 12, 1, "a"), read(13, 14, 0, "-")));
    }

    @Test
    void shouldRejectWritesAgainstRealTimeOrder() {
        assertViolation("not linearizable", () -> check(FIRST, write("b", 1, 2, 2, "a")));
    }

    @Test
    void shouldRejectAReadOfAFutureWrite() {
        assertViolation("not linearizable", () -> check(unknownWrite("x", 10), read(1, 2, 1, "x")));
        assertViolation(
                "not linearizable", () -> check(unknownWrite("x", 10), unknownWrite("y", 1), read(2, 3, 2, "y")));
    }

    @Test
    void shouldRejectAWriteThatTookEffectTwice() {
        assertViolation("no write is left", () -> check(FIRST, read(30, 31, 2, "a")));
    }

    @Test
    void shouldRejectAVersionThatWasNeverWritten() {
        assertViolation("no write is left", () -> check(read(1, 2, 1, "x")));
        assertViolation("no write is left", () -> check(unknownWrite("x", 1), read(2, 3, 2, "x")));
    }

    @Test
    void shouldRejectAStateOlderThanTheRecoveredOne() {
        assertViolation("older than", () -> LinearizabilityChecker.check(1, "z", List.of(FIRST)));
    }

    @Test
    void shouldRejectTokensAgainstTheOrderOfVersions() {
        assertViolation("a token does not grow", () -> check(FIRST, withToken(write("b", 10, 20, 2, "a"), 7)));
    }

    @Test
    void shouldRequireGreaterTokensInALaterState() {
        final Operation afterLoss = write("b", 30, 40, 1, "-");
        checkTokens(FIRST, withToken(afterLoss, 500));
        assertViolation("a token does not grow", () -> checkTokens(FIRST, afterLoss));
        assertViolation("a token is lower", () -> checkTokens(FIRST, withToken(afterLoss, 7)));
    }

    @Test
    void shouldReadTheHistoryOfAKilledProcess(@TempDir final Path directory) throws IOException {
        final Path file = Files.writeString(directory.resolve("history"), """
                10 a write
                11 r read
                12 b write
                13 r fail TIMEOUT
                20 a return 1 - 101
                21 b return 2 a 1""");
        assertEquals(
                List.of(
                        FIRST,
                        Operation.invoked("r", /* isWrite= */ false, 11).failed("TIMEOUT"),
                        unknownWrite("b", 12)),
                Operation.readAll(file));
    }
}
