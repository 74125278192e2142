package org.gatun.sim.evs;

import static org.gatun.sim.evs.TraceEditor.next;

import java.util.EnumSet;
import java.util.Random;
import java.util.Set;
import java.util.function.BiPredicate;
import org.gatun.sim.evs.TraceEditor.Event;

/** Trace mutations that falsify tokens, retransmit requests and flow control windows. */
enum TokenMutation implements TraceMutation {
    SENT_AFTER_THE_TOKEN(EnumSet.of(EvsProperty.HOLDER_NUMBERS), none(), (trace, random) -> {
        final Event send = trace.any(
                random,
                event -> event.is("send")
                        && before(event, "pass", "fail", "conf", "gather") != null
                        && next(event, 1, "dlv", "send", "pass").is("pass"));
        if (send == null) {
            return false;
        }
        send.move(next(send, 1, "pass").at() + 1);
        return true;
    }),
    NUMBER_LEFT_OUT(EnumSet.of(EvsProperty.HOLDER_NUMBERS), none(), (trace, random) -> {
        final Event pass = trace.any(random, event -> event.is("pass"));
        return pass != null && pass.set("seq", Long.toString(pass.seq() + 1)) != null;
    }),
    TWO_TOKENS(EnumSet.of(EvsProperty.HOLDER_NUMBERS), EnumSet.of(EvsProperty.WINDOWS), (trace, random) -> {
        final Event token = trace.any(random, event -> event.is("token") && other(trace, event) != null);
        return token != null && token.set("tseq", other(trace, token).get("tseq")) != null;
    }),
    TOKEN_TWICE(EnumSet.of(EvsProperty.TOKENS_GROW), EnumSet.of(EvsProperty.WINDOWS), (trace, random) -> {
        final Event token = trace.any(
                random,
                event -> event.is("token")
                        && next(event, -1, "token") != null
                        && next(event, -1, "token").get("ring").equals(event.get("ring")));
        return token != null && token.set("tseq", next(token, -1, "token").get("tseq")) != null;
    }),
    TOKEN_OF_A_RING_LEFT(
            EnumSet.of(EvsProperty.TOKENS_GROW),
            EnumSet.of(EvsProperty.ARU_BOUNDED, EvsProperty.HOLDER_NUMBERS),
            (trace, random) -> {
                final Event token = trace.any(
                        random,
                        event -> event.is("token")
                                && next(event, -1, "token") != null
                                && next(event, -1, "token").get("inc").equals(event.get("inc"))
                                && !next(event, -1, "token").get("ring").equals(event.get("ring"))
                                && next(event, 1, "send", "ask", "pass").is("pass"));
                if (token == null) {
                    return false;
                }
                final String ring = next(token, -1, "token").get("ring");
                return token.copy(token.at() + 1).set("ring", ring) != null;
            }),
    ARU_ABOVE_SEQ(EnumSet.of(EvsProperty.ARU_BOUNDED), none(), (trace, random) -> {
        final Event token = trace.any(random, event -> event.is("token") || event.is("pass"));
        return token != null && token.set("aru", Long.toString(token.seq() + 1)) != null;
    }),
    REQUESTED_RECEIVED_MESSAGE(EnumSet.of(EvsProperty.REQUESTS), none(), (trace, random) -> {
        final Event request = trace.any(random, event -> event.is("ask"));
        return request != null && request.set("seq", request.get("aru")) != null;
    }),
    REQUESTED_UNSENT_MESSAGE(EnumSet.of(EvsProperty.REQUESTS), none(), (trace, random) -> {
        final Event request = trace.any(random, event -> event.is("ask"));
        return request != null
                && request.set("seq", Long.toString(next(request, -1, "token").seq() + 1)) != null;
    }),
    REQUESTED_ON_ANOTHER_RING(EnumSet.of(EvsProperty.REQUESTS), none(), (trace, random) -> {
        final Event request = trace.any(random, event -> event.is("ask"));
        return request != null && request.set("ring", "R:9.1") != null;
    }),
    VISIT_TOO_LONG(EnumSet.of(EvsProperty.WINDOWS), none(), (trace, random) -> {
        final Event retransmission =
                trace.any(random, event -> event.is("repeat") && before(event, "pass", "conf") != null);
        for (int i = 0; retransmission != null && i < 17; i++) {
            retransmission.copy(retransmission.at());
        }
        return retransmission != null;
    }),
    ROTATION_TOO_LONG(EnumSet.of(EvsProperty.WINDOWS), none(), (trace, random) -> {
        trace.all(event -> event.is("limits")).forEach(event -> event.set("window", "1"));
        return trace.all(event -> event.is("token")).size() > 12;
    }),
    SENT_BETWEEN(EnumSet.of(EvsProperty.NO_SEND_BETWEEN), EnumSet.of(EvsProperty.HOLDER_NUMBERS), (trace, random) -> {
        final Event send = trace.any(
                random,
                event -> event.is("send")
                        && next(event, 1, "dlv", "gather", "fail", "send") != null
                        && next(event, 1, "dlv", "gather", "fail", "send").is("gather"));
        if (send == null) {
            return false;
        }
        send.move(next(send, 1, "gather").at() + 1);
        return true;
    });

    private final Fault fault;

    TokenMutation(
            final Set<EvsProperty> violates,
            final Set<EvsProperty> mayViolate,
            final BiPredicate<TraceEditor, Random> change) {
        fault = new Fault(violates, mayViolate, change);
    }

    @Override
    public Fault fault() {
        return fault;
    }

    /**
     * Returns a token that another process accepted between this token and its predecessor at the same process, or
     * null.
     */
    private static Event other(final TraceEditor trace, final Event token) {
        final Event before = next(token, -1, "token");
        if (before == null || !before.get("ring").equals(token.get("ring"))) {
            return null;
        }
        return trace
                .all(event -> event.is("token")
                        && event.process != token.process
                        && event.get("ring").equals(token.get("ring"))
                        && Long.parseLong(event.get("tseq")) > Long.parseLong(before.get("tseq"))
                        && Long.parseLong(event.get("tseq")) < Long.parseLong(token.get("tseq")))
                .stream()
                .findAny()
                .orElse(null);
    }

    private static Set<EvsProperty> none() {
        return EnumSet.noneOf(EvsProperty.class);
    }

    /** Returns the next event of a kind, or null if an event of one of the other kinds comes first. */
    private static Event before(final Event event, final String kind, final String... others) {
        final Event found = next(event, 1, kind);
        for (final String other : others) {
            final Event earlier = next(event, 1, other);
            if (found != null && earlier != null && earlier.at() < found.at()) {
                return null;
            }
        }
        return found;
    }
}
