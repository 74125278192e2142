package org.gatun.engine.totem.srp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.lang.foreign.Arena;
import java.util.Arrays;
import java.util.List;
import org.gatun.engine.totem.srp.state.LastToken;
import org.gatun.engine.totem.srp.state.TokenState;
import org.gatun.engine.totem.srp.wire.Frame;
import org.gatun.engine.totem.srp.wire.OrfToken;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the transition table of {@link TokenState} and its enforcement. */
final class TokenStateTest {
    @ParameterizedTest
    @CsvSource({
        "NONE,          VISITING",
        "VISITING,      NONE VISITING PACING HELD HELD_IDLE DEFERRED PASSED",
        "PACING,        VISITING DEFERRED HOLD_EXPECTED",
        "HELD,          VISITING DEFERRED HOLD_EXPECTED",
        "HELD_IDLE,     VISITING DEFERRED HOLD_EXPECTED",
        "DEFERRED,      VISITING DEFERRED HOLD_EXPECTED",
        "PASSED,        VISITING PASSED HOLD_EXPECTED REQUESTED",
        "HOLD_EXPECTED, VISITING PASSED HOLD_EXPECTED REQUESTED",
        "REQUESTED,     VISITING REQUESTED"
    })
    void shouldAllowOnlyTheDocumentedTransitions(final TokenState from, final String targets) {
        assertEquals(
                List.of(targets.split(" ")),
                Arrays.stream(TokenState.values())
                        .filter(from::leadsTo)
                        .map(TokenState::name)
                        .toList());
    }

    @Test
    void shouldNotHoldATokenThatWasPassed() {
        final RecordingRingHost host = new RecordingRingHost();
        final LastToken token = host.context(3).lastToken;
        token.store(2, new Frame(Arena.ofAuto().allocate(OrfToken.LENGTH)), OrfToken.LENGTH);
        token.send();
        assertThrows(IllegalStateException.class, () -> token.enter(TokenState.HELD_IDLE));
        token.send();
        assertEquals(List.of(2, 2), host.destinations);
    }
}
