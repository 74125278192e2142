package org.gatun.sim.evs;

/**
 * One pass over a process's token events. It checks sequence number assignment, increasing token and ring numbers,
 * retransmit requests and message release.
 */
final class TokenCheck {
    private final TraceIndex history;
    private final CheckReport report;
    private final TokenRotationCheck rotations;
    private final int p;
    private final ProcessTrace process;
    /** The event that started the current regular configuration, or -1. */
    private int regular = -1;

    private boolean alone = true;
    /** The event with which the process left the operational state, or -1. */
    private int between = -1;
    /** The event of the last accepted token, or -1. */
    private int token = -1;

    private boolean holding;
    private boolean operational;
    private int sent;
    /** The messages among {@link #sent} that continue a split packet. */
    private int parts;

    private int retransmitted;
    /** The number of tokens forwarded on this ring. The next fields are the arus of the last two. */
    private int passes;

    private int aruBefore;
    private int aru;
    /**
     * A release of messages during the current token visit, or -1. It is checked against the token when that is
     * forwarded.
     */
    private int discard = -1;

    private int visitMax = Integer.MAX_VALUE;

    TokenCheck(final TraceIndex history, final CheckReport report, final TokenRotationCheck rotations, final int p) {
        this.history = history;
        this.report = report;
        this.rotations = rotations;
        this.p = p;
        process = history.processes[p];
    }

    void run() {
        for (int event = 0; event < process.size(); event++) {
            switch (process.kind(event)) {
                case CONF -> install(event);
                case GATHER -> between = event;
                case SEND -> send(event);
                case PART -> parts++;
                case TOKEN -> accept(event);
                case PASS -> pass(event);
                case REPEAT -> {
                    retransmitted++;
                    visit(event);
                }
                case ASK -> checkRequest(event);
                case DISCARD -> discard(event);
                case LIMITS -> limits(event);
                case FAIL -> stop();
                case DLV, QUORUM, SETTLED -> {}
                default -> {}
            }
        }
    }

    private void stop() {
        endVisit();
        token = -1;
        holding = false;
        alone = true;
        between = -1;
        passes = 0;
        discard = -1;
    }

    private void limits(final int event) {
        visitMax = (int) process.get(event, TraceEventField.VISIT);
        rotations.window((int) process.get(event, TraceEventField.WINDOW));
    }

    private void install(final int event) {
        final int configuration = process.configuration(event, TraceEventField.ID);
        if (history.trace.isTransitional(configuration)) {
            between = event;
            return;
        }
        if (between >= 0) {
            report.exercised(EvsProperty.NO_SEND_BETWEEN);
        }
        between = -1;
        if (regular >= 0) {
            report.exercised(EvsProperty.RINGS_GROW);
            if (Long.compareUnsigned(
                            ringSeq(process.configuration(regular, TraceEventField.ID)), ringSeq(configuration))
                    >= 0) {
                report.broken(
                        EvsProperty.RINGS_GROW,
                        "the ring id did not increase",
                        history.event(p, regular),
                        history.event(p, event));
            }
        }
        regular = event;
        if (token >= 0 && process.configuration(token, TraceEventField.RING) != configuration) {
            // The token belongs to the old ring and may never have been forwarded.
            endVisit();
        }
        alone = process.entries(event, TraceEventField.MEMBERS).length == 1;
    }

    private long ringSeq(final int configuration) {
        return history.trace.configuration(configuration).seq();
    }

    private void send(final int event) {
        if (between >= 0) {
            report.broken(
                    EvsProperty.NO_SEND_BETWEEN,
                    "sent between two regular configurations",
                    history.event(p, between),
                    history.event(p, event));
        }
        sent++;
        visit(event);
        // A node that is alone does not circulate its token.
        if (!history.hasTokens || alone) {
            return;
        }
        report.exercised(EvsProperty.HOLDER_NUMBERS);
        if (!holding
                || process.configuration(token, TraceEventField.RING)
                        != process.configuration(event, TraceEventField.C)) {
            report.broken(
                    EvsProperty.HOLDER_NUMBERS,
                    "a sequence number was assigned without the token",
                    history.event(p, event));
        } else if (seq(event, TraceEventField.SEQ) != seq(token, TraceEventField.SEQ) + sent) {
            report.broken(
                    EvsProperty.HOLDER_NUMBERS,
                    "number " + sent + " of a visit does not follow the token's",
                    history.event(p, token),
                    history.event(p, event));
        }
    }

    /** Returns the messages of this visit that count towards flow control. */
    private int counted() {
        return sent - parts + retransmitted;
    }

    /** Checks the per-visit limit after another message has been sent. */
    private void visit(final int event) {
        if (visitMax != Integer.MAX_VALUE && holding) {
            report.exercised(EvsProperty.WINDOWS);
            if (counted() > visitMax) {
                report.broken(
                        EvsProperty.WINDOWS,
                        counted() + " messages on one visit",
                        history.event(p, token),
                        history.event(p, event));
            }
        }
    }

    private void accept(final int event) {
        endVisit();
        report.exercised(EvsProperty.TOKENS_GROW);
        if (token >= 0
                && process.configuration(token, TraceEventField.RING)
                        == process.configuration(event, TraceEventField.RING)) {
            if (seq(event, TraceEventField.TSEQ) - seq(token, TraceEventField.TSEQ) <= 0) {
                report.broken(
                        EvsProperty.TOKENS_GROW,
                        "a token was accepted although its sequence number did not increase",
                        history.event(p, token),
                        history.event(p, event));
            }
        } else {
            passes = 0;
            final int before = token >= 0
                    ? process.configuration(token, TraceEventField.RING)
                    : regular >= 0 ? process.configuration(regular, TraceEventField.ID) : Trace.NONE;
            if (before != Trace.NONE
                    && before != process.configuration(event, TraceEventField.RING)
                    && Long.compareUnsigned(
                                    ringSeq(process.configuration(event, TraceEventField.RING)), ringSeq(before))
                            <= 0) {
                report.broken(
                        EvsProperty.TOKENS_GROW,
                        "a token of an old ring was accepted",
                        history.event(p, token >= 0 ? token : regular),
                        history.event(p, event));
            }
        }
        checkAru(event);
        token = event;
        holding = true;
        operational = regular >= 0
                && between < 0
                && process.configuration(event, TraceEventField.RING)
                        == process.configuration(regular, TraceEventField.ID);
    }

    private void checkAru(final int event) {
        report.exercised(EvsProperty.STABLE);
        if (seq(event, TraceEventField.SEQ) - seq(event, TraceEventField.ARU) < 0) {
            report.broken(EvsProperty.STABLE, "aru is above seq", history.event(p, event));
        }
    }

    private void pass(final int event) {
        checkAru(event);
        if (holding
                && operational
                && process.configuration(token, TraceEventField.RING)
                        == process.configuration(event, TraceEventField.RING)) {
            report.exercised(EvsProperty.HOLDER_NUMBERS);
            if (seq(event, TraceEventField.SEQ) != seq(token, TraceEventField.SEQ) + sent) {
                report.broken(
                        EvsProperty.HOLDER_NUMBERS,
                        sent + " sequence numbers assigned, but the token's seq disagrees",
                        history.event(p, token),
                        history.event(p, event));
            }
        }
        aruBefore = aru;
        aru = seq(event, TraceEventField.ARU);
        passes++;
        endVisit();
        if (discard >= 0) {
            checkDiscard(discard);
            discard = -1;
        }
    }

    private void endVisit() {
        if (token >= 0 && holding) {
            rotations.visit(
                    process.configuration(token, TraceEventField.RING),
                    seq(token, TraceEventField.TSEQ),
                    p,
                    token,
                    counted());
        }
        holding = false;
        sent = 0;
        parts = 0;
        retransmitted = 0;
    }

    private void checkRequest(final int event) {
        report.exercised(EvsProperty.REQUESTS);
        final int seq = seq(event, TraceEventField.SEQ);
        if (token < 0
                || process.configuration(token, TraceEventField.RING)
                        != process.configuration(event, TraceEventField.RING)) {
            report.broken(
                    EvsProperty.REQUESTS,
                    "retransmission requested on another ring than the token's",
                    history.event(p, event));
        } else if (seq - seq(event, TraceEventField.ARU) <= 0 || seq - seq(token, TraceEventField.SEQ) > 0) {
            report.broken(
                    EvsProperty.REQUESTS,
                    "retransmission requested of a message that was received or never sent",
                    history.event(p, token),
                    history.event(p, event));
        }
    }

    private void discard(final int event) {
        if (holding) {
            discard = event;
        } else {
            checkDiscard(event);
        }
    }

    private void checkDiscard(final int event) {
        if (alone) {
            return;
        }
        report.exercised(EvsProperty.STABLE);
        final int lowest = aruBefore - aru < 0 ? aruBefore : aru;
        if (passes < 2 || seq(event, TraceEventField.SEQ) - lowest > 0) {
            report.broken(
                    EvsProperty.STABLE,
                    "freed above the lowest aru of two visits: "
                            + (passes < 2 ? "none" : Integer.toUnsignedString(lowest)),
                    history.event(p, event));
        }
    }

    private int seq(final int event, final TraceEventField field) {
        return (int) process.get(event, field);
    }
}
