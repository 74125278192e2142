package org.gatun.engine.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;
import org.gatun.engine.totem.TokenHolder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class TokenStayTest {
    private static final byte TOKEN = 0;
    private static final byte MCAST = 1;
    private static final long ROTATION_NS = 200_000;

    private final Arena arena = Arena.ofConfined();
    private final List<String> done = new ArrayList<>();
    private long requests;
    private long events;
    private long waitedNs;
    private boolean ownClientSends;
    private boolean keeps;
    private boolean kept;
    private boolean clientAnswersInTime = true;
    private long answerTakesNs;
    private long tokenNs;
    private Runnable withinVisit = () -> { };
    private long nowNs = 1_000_000_000;
    private TokenStay gate =
        new TokenStay(true, new Ring(), this::serveClients, () -> requests, () -> events, () -> 1000, () -> nowNs);

    private final class Ring implements TokenHolder {
        @Override
        public void onFrame(final MemorySegment segment, final long offset, final int length, final long nowNs) {
            if (segment.get(ValueLayout.JAVA_BYTE, offset + 3) == TOKEN) {
                done.add("token");
                tokenNs = nowNs;
                kept = keeps && ownClientSends;
                final Runnable then = withinVisit;
                withinVisit = () -> { };
                then.run();
            } else {
                done.add("mcast");
                events++;
            }
        }

        @Override
        public void keepToken(final boolean next) {
            keeps = next;
        }

        @Override
        public boolean hasToken() {
            return kept;
        }

        @Override
        public void passToken(final boolean keepsAgain, final long nowNs) {
            kept = keepsAgain;
            done.add(keepsAgain ? "sent" : "passed");
        }

        @Override
        public long lastTokenNs() {
            return tokenNs;
        }

        @Override
        public boolean expectsToken(final long nowNs, final long withinNs) {
            return nowNs - tokenNs < withinNs;
        }

        @Override
        public int memberCount() {
            return 3;
        }

        @Override
        public void onInterfaceChange(final boolean up, final long nowNs) {
            done.add(up ? "up" : "down");
        }

    }

    /** Simulates a client that takes some time to reply. */
    private int serveClients(final long waitNs) {
        if (waitNs == 0) {
            return 0;
        }
        done.add("wait");
        if (clientAnswersInTime) {
            requests++;
            nowNs += answerTakesNs;
            return 1;
        }
        waitedNs += waitNs;
        nowNs += waitNs;
        return 0;
    }

    private void receive(final byte type) {
        final MemorySegment frame = arena.allocate(57);
        frame.set(ValueLayout.JAVA_SHORT, 0, (short)0xC070);
        frame.set(ValueLayout.JAVA_BYTE, 2, (byte)3);
        frame.set(ValueLayout.JAVA_BYTE, 3, type);
        nowNs += type == TOKEN ? ROTATION_NS : 0;
        // Frames from one poll share a timestamp, which may be older than the last token.
        gate.onFrame(frame, 0, (int)frame.byteSize(), 0);
    }

    private long waits(final int visits) {
        done.clear();
        for (int i = 0; i < visits; i++) {
            receive(MCAST);
            receive(TOKEN);
        }
        return done.stream().filter("wait"::equals).count();
    }

    /** Passes two tokens, so that the policy has measured the rotation time. */
    @BeforeEach
    void rotate() {
        receive(TOKEN);
        receive(TOKEN);
        done.clear();
    }

    @AfterEach
    void free() {
        arena.close();
    }

    @Test
    void shouldKeepTheTokenForTheAnswerToAMessageThatCameWithIt() {
        receive(MCAST);
        receive(TOKEN);
        assertEquals(List.of("mcast", "wait", "token"), done);
    }

    @Test
    void shouldPassTheTokenAtOnceWhenNobodyWasToldAnything() {
        receive(TOKEN);
        receive(TOKEN);
        assertEquals(List.of("token", "token"), done);
    }

    @Test
    void shouldPassTheTokenAtOnceWhenTheClientHasAnsweredAlready() {
        receive(MCAST);
        requests++;
        receive(TOKEN);
        assertEquals(List.of("mcast", "token"), done);
    }

    @Test
    void shouldNotWaitForAnswersToAStream() {
        receive(MCAST);
        receive(MCAST);
        receive(MCAST);
        receive(TOKEN);
        assertEquals(List.of("mcast", "mcast", "mcast", "token"), done);
    }

    @Test
    void shouldWaitEverMoreSeldomForAClientThatDoesNotAnswer() {
        clientAnswersInTime = false;
        assertEquals(1, waits(1));
        assertEquals(0, waits(4));
        assertEquals(1, waits(1));
        assertEquals(0, waits(8));
        assertTrue(waits(5000) < 30);
        clientAnswersInTime = true;
        assertTrue(waits(600) > 300, "as soon as it answers, again for each");
        clientAnswersInTime = false;
        assertEquals(8, waits(12), "the trust that was left");
    }

    /** Tokens on an idle ring are tenths of a second apart, which must not count as rotation time. */
    @Test
    void shouldWaitForSomeRotationsAtMostAndNotForRests() {
        clientAnswersInTime = false;
        for (int i = 0; i < 100; i++) {
            nowNs += 685_000_000;
            receive(TOKEN);
        }
        assertEquals(1, waits(1));
        assertEquals(4 * ROTATION_NS, waitedNs);
    }

    @Test
    void shouldKeepTheTokenForAClientThatGoesOnButNotForLong() {
        ownClientSends = true;
        answerTakesNs = ROTATION_NS;
        receive(TOKEN);
        assertEquals(List.of("token", "wait", "sent", "wait", "sent", "wait", "sent", "wait", "passed"), done);
        clientAnswersInTime = false;
        done.clear();
        receive(TOKEN);
        assertEquals(List.of("token", "wait", "passed"), done);
    }

    /** Requests are deferred for a few rotations at most, and not while the token is held. */
    @Test
    void shouldLetTheRequestsOfAStreamWakeNobodyWhileTheTokenTravels() {
        assertEquals(0, gate.requestsRestNs(nowNs));
        requests += 5;
        receive(TOKEN);
        assertEquals(4 * ROTATION_NS, gate.requestsRestNs(nowNs));
        assertEquals(0, gate.requestsRestNs(nowNs + 4 * ROTATION_NS));
        for (int i = 0; i < 256; i++) {
            requests++;
            receive(TOKEN);
        }
        assertEquals(0, gate.requestsRestNs(nowNs), "they have asked little for long");
    }

    @Test
    void shouldCountHowOftenTheTokenStayedAndWhetherThatPaid() {
        receive(MCAST);
        receive(TOKEN);
        clientAnswersInTime = false;
        receive(MCAST);
        receive(TOKEN);
        assertEquals(List.of(2L, 1L, 4 * ROTATION_NS / 1000),
            List.of(gate.stays(), gate.staysInVain(), gate.stayedUs()));
        requests += 20;
        receive(TOKEN);
        assertEquals(3, gate.stays(), "for more of a stream");
        gate.clear();
        assertEquals(0, gate.stays() + gate.staysInVain() + gate.stayedUs());
    }

    /** The udp transport does this when it reads the multicasts that preceded the token. */
    @Test
    void shouldNotServeClientsInTheMiddleOfAVisit() {
        withinVisit = () -> receive(TOKEN);
        receive(MCAST);
        receive(TOKEN);
        assertEquals(List.of("mcast", "wait", "token", "token"), done);
    }

    @Test
    void shouldPassTheTokenAtOnceWhenItMayNotStay() {
        final TokenStay off =
            new TokenStay(false, new Ring(), this::serveClients, () -> requests, () -> events, () -> 1000, () -> nowNs);
        gate = off;
        receive(MCAST);
        receive(TOKEN);
        requests += 20;
        receive(TOKEN);
        assertEquals(List.of("mcast", "token", "token"), done);
        assertEquals(0, gate.requestsRestNs(nowNs));
    }

    @Test
    void shouldHandOnReportsOfTheInterface() {
        gate.onInterfaceChange(true, 0);
        assertEquals(List.of("up"), done);
    }
}
