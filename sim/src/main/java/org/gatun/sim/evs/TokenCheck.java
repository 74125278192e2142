package org.gatun.sim.evs;

/**
 * One pass over a process's token events. It checks sequence number assignment, increasing token and ring numbers,
 * the aru and retransmit requests. A field for an event is {@code null} while there is none.
 */
final class TokenCheck {
    private final CheckReport report;
    private final TokenRotationCheck rotations;
    /** Whether any process has recorded a token. */
    private final boolean hasTokens;
    /** The installation of the current regular configuration. */
    private TraceEvent regular;

    private boolean alone = true;
    /** The event with which the process left the operational state. */
    private TraceEvent between;
    /** The last accepted token. */
    private TraceEvent token;

    private boolean holding;
    private boolean operational;
    private int sent;
    /** The messages among {@link #sent} that continue a split packet. */
    private int parts;

    private int retransmitted;
    private int visitMax = Integer.MAX_VALUE;

    TokenCheck(final CheckReport report, final TokenRotationCheck rotations, final boolean hasTokens) {
        this.report = report;
        this.rotations = rotations;
        this.hasTokens = hasTokens;
    }

    void run(final ProcessHistory process) {
        for (final TraceEvent event : process.events) {
            switch (event.kind) {
                case CONF -> install(event);
                case GATHER -> between = event;
                case SEND -> send(event);
                case PART -> parts++;
                case TOKEN -> accept(event);
                case PASS -> pass(event);
                case REPEAT -> {
                    retransmitted++;
                    checkVisitLimit(event);
                }
                case ASK -> checkRequest(event);
                case LIMITS -> {
                    visitMax = event.maxPerVisit;
                    rotations.window(event.maxPerRotation);
                }
                case FAIL -> stop();
                default -> {}
            }
        }
    }

    private void stop() {
        endVisit();
        token = null;
        alone = true;
        between = null;
    }

    private void install(final TraceEvent event) {
        final Configuration configuration = event.configuration;
        if (configuration.isTransitional()) {
            between = event;
            return;
        }
        report.exercised(EvsProperty.NO_SEND_BETWEEN, between == null ? 0 : 1);
        between = null;
        if (regular != null) {
            final boolean grows = configuration.isAfter(regular.configuration);
            report.check(EvsProperty.RINGS_GROW, grows, "the ring id did not increase", regular, event);
        }
        regular = event;
        if (token != null && token.ring != configuration) {
            // The token belongs to the old ring and may never have been forwarded.
            endVisit();
        }
        alone = event.members.size() == 1;
    }

    private void send(final TraceEvent event) {
        if (between != null) {
            report.broken(EvsProperty.NO_SEND_BETWEEN, "sent between two regular configurations", between, event);
        }
        sent++;
        checkVisitLimit(event);
        // A node that is alone does not circulate its token.
        if (!hasTokens || alone) {
            return;
        }
        report.exercised(EvsProperty.HOLDER_NUMBERS);
        if (!holding || token.ring != event.configuration) {
            report.broken(EvsProperty.HOLDER_NUMBERS, "a sequence number was assigned without the token", event);
        } else if (event.seq != token.seq + sent) {
            final String what = "number " + sent + " of a visit does not follow the token's";
            report.broken(EvsProperty.HOLDER_NUMBERS, what, token, event);
        }
    }

    /** Returns the messages of this visit that count towards flow control. */
    private int counted() {
        return sent - parts + retransmitted;
    }

    private void checkVisitLimit(final TraceEvent event) {
        if (visitMax != Integer.MAX_VALUE && holding) {
            report.exercised(EvsProperty.WINDOWS);
            if (counted() > visitMax) {
                report.broken(EvsProperty.WINDOWS, counted() + " messages on one visit", token, event);
            }
        }
    }

    private void accept(final TraceEvent event) {
        endVisit();
        final Configuration installed = regular == null ? null : regular.configuration;
        if (token != null && token.ring == event.ring) {
            final String what = "a token was accepted although its sequence number did not increase";
            report.check(EvsProperty.TOKENS_GROW, event.tokenSeq - token.tokenSeq > 0, what, token, event);
        } else {
            final Configuration before = token == null ? installed : token.ring;
            report.check(
                    EvsProperty.TOKENS_GROW,
                    before == null || before == event.ring || event.ring.isAfter(before),
                    "a token of an old ring was accepted",
                    token == null ? regular : token,
                    event);
        }
        checkAru(event);
        token = event;
        holding = true;
        operational = between == null && event.ring == installed;
    }

    private void checkAru(final TraceEvent event) {
        report.check(EvsProperty.ARU_BOUNDED, event.seq - event.aru >= 0, "aru is above seq", event);
    }

    private void pass(final TraceEvent event) {
        checkAru(event);
        if (holding && operational && token.ring == event.ring) {
            report.exercised(EvsProperty.HOLDER_NUMBERS);
            if (event.seq != token.seq + sent) {
                final String what = sent + " sequence numbers assigned, but the token's seq disagrees";
                report.broken(EvsProperty.HOLDER_NUMBERS, what, token, event);
            }
        }
        endVisit();
    }

    private void endVisit() {
        if (holding) {
            rotations.visit(token, counted());
        }
        holding = false;
        sent = 0;
        parts = 0;
        retransmitted = 0;
    }

    private void checkRequest(final TraceEvent event) {
        report.exercised(EvsProperty.REQUESTS);
        if (token == null || token.ring != event.ring) {
            report.broken(EvsProperty.REQUESTS, "retransmission requested on another ring than the token's", event);
        } else if (event.seq - event.aru <= 0 || event.seq - token.seq > 0) {
            final String what = "retransmission requested of a message that was received or never sent";
            report.broken(EvsProperty.REQUESTS, what, token, event);
        }
    }
}
