package org.gatun.sim.evs;

import java.util.List;

/**
 * One pass over a process's token events. It checks sequence number assignment, the use of reservations, increasing token and ring numbers,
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
    /** Whether the token was parked when it last arrived or left. */
    private boolean parked;
    /** The highest sequence number that the token, or this process as the representative, has assigned. */
    private int assigned;
    /** Whether the next message continues a split packet. */
    private boolean isPart;
    /** The packets and retransmissions since the last token arrived. */
    private int packets;
    /** Those of the {@link #packets} that were sent with the token. */
    private int withToken;
    /**
     * The packets of the representative's latest further burst in this visit, or -1 during the first burst. Its
     * reservations for itself need no announcement, so a further burst uses the token only if that leaves after it.
     */
    private int burst = -1;

    private int visitMax = Integer.MAX_VALUE;
    /** Whether {@link #visitMax} applies to all {@link #packets}, and not only to those {@link #withToken}. */
    private boolean limitsReserved;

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
                case SEND, SKIP -> send(event);
                case PART -> isPart = true;
                case RESERVE -> reserve(event);
                case BURST -> burst = holding && token.ring.isRepresentative(process.id) ? 0 : -1;
                case TOKEN -> accept(event);
                case PASS -> pass(event);
                case REPEAT -> count(event, /* isAssigned= */ true);
                case ASK -> checkRequest(event);
                case LIMITS -> {
                    visitMax = event.maxPerVisit;
                    limitsReserved = event.parked;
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
        final boolean isPacket = event.kind == EventKind.SEND && !isPart;
        isPart = false;
        // A node that is alone does not circulate its token.
        final boolean isAssigned = !hasTokens || alone || !isReserved(event);
        if (isPacket) {
            count(event, isAssigned);
        }
        if (!hasTokens || alone || !isAssigned) {
            return;
        }
        report.exercised(EvsProperty.HOLDER_NUMBERS);
        if (token == null
                || token.ring != event.configuration
                || !(parked ? token.ring.isRepresentative(event.processId) : holding)) {
            report.broken(EvsProperty.HOLDER_NUMBERS, "a number was used without the token or a reservation", event);
        } else if (event.seq != ++assigned) {
            report.broken(EvsProperty.HOLDER_NUMBERS, "a number does not follow the last assigned one", token, event);
        }
    }

    /** Checks the reservation of a number that is used, and returns whether one had been announced. */
    private boolean isReserved(final TraceEvent event) {
        final TraceEvent grant = event.configuration == null ? null : event.configuration.reservations.get(event.seq);
        if (grant == null) {
            return false;
        }
        final boolean isAnnounced = grant.time <= event.time;
        report.exercised(EvsProperty.RESERVED, isAnnounced && event.kind == EventKind.SEND ? 1 : 0);
        if (!grant.ownerOf(event.seq).equals(event.processId) || (!isAnnounced && grant.process != event.process)) {
            final String what = "a number was used before it was reserved, or by another node than its owner";
            report.broken(EvsProperty.RESERVED, what, grant, event);
        }
        return isAnnounced;
    }

    private void reserve(final TraceEvent event) {
        if (token != null && token.ring == event.ring && event.lastSeq - assigned > 0) {
            final boolean follows = (parked || holding) && event.seq - assigned <= 1;
            final String what = "numbers were reserved while the token was assigning them, or after a gap";
            report.check(EvsProperty.HOLDER_NUMBERS, follows, what, token, event);
            assigned = event.lastSeq;
        }
    }

    /** Counts a packet or retransmission towards flow control. */
    private void count(final TraceEvent event, final boolean isAssigned) {
        packets++;
        if (isAssigned && burst >= 0) {
            burst++;
        } else if (isAssigned && holding) {
            withToken++;
        }
        if (visitMax != Integer.MAX_VALUE && (holding || (token != null && token.ring == event.configuration))) {
            report.exercised(EvsProperty.WINDOWS);
            if (limitsReserved && packets > visitMax) {
                report.broken(EvsProperty.WINDOWS, packets + " messages from one visit to the next", token, event);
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
        parked = event.parked;
        assigned = parked && event.ring.isRepresentative(event.processId) ? assigned : event.seq;
        packets = 0;
        holding = true;
        operational = between == null && event.ring == installed;
    }

    private void checkAru(final TraceEvent event) {
        report.check(EvsProperty.ARU_BOUNDED, event.seq - event.aru >= 0, "aru is above seq", event);
    }

    private void pass(final TraceEvent event) {
        checkAru(event);
        if (holding && operational && token.ring == event.ring) {
            final boolean keepsMode = event.parked == parked || event.ring.isRepresentative(event.processId);
            // The seq of a parked token rises only to a number that is in use.
            final boolean agrees = event.parked
                    ? event.seq == token.seq
                            || (event.seq - token.seq > 0
                                    && event.ring.sentAt(event.ring.positionOf(event.seq)) != null)
                    : event.seq == assigned;
            final String what = keepsMode
                    ? "the token's seq disagrees with the assigned numbers"
                    : "the token was parked or unparked by another node than the representative";
            report.check(EvsProperty.HOLDER_NUMBERS, keepsMode && agrees, what, token, event);
        }
        parked = event.parked;
        // After a gather, the representative passes the first token of another ring. The one that it held never leaves.
        withToken += holding && token.ring == event.ring ? Math.max(0, burst) : 0;
        endVisit();
    }

    private void endVisit() {
        if (holding) {
            rotations.visit(token, withToken);
            if (!limitsReserved && withToken > visitMax) {
                report.broken(EvsProperty.WINDOWS, withToken + " messages in one visit", token);
            }
        }
        holding = false;
        withToken = 0;
        burst = -1;
    }

    /** Returns the seq with which a parked token leaves, which the visit raised before it added a request. */
    private int requestLimit(final TraceEvent request) {
        final List<TraceEvent> events = request.process.events;
        return events.subList(request.position, events.size()).stream()
                .filter(event -> event.kind == EventKind.PASS)
                .findFirst()
                .orElse(token)
                .seq;
    }

    private void checkRequest(final TraceEvent event) {
        report.exercised(EvsProperty.REQUESTS);
        if (token == null || token.ring != event.ring) {
            report.broken(EvsProperty.REQUESTS, "retransmission requested on another ring than the token's", event);
        } else if (event.seq - event.aru <= 0 || event.seq - (token.parked ? requestLimit(event) : token.seq) > 0) {
            final String what = "retransmission requested of a message that was received or never sent";
            report.broken(EvsProperty.REQUESTS, what, token, event);
        }
    }
}
