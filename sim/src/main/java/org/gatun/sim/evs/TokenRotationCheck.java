package org.gatun.sim.evs;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Collects the token visits of all rings, orders them by token sequence number, and checks token ownership and the
 * limit per rotation for the messages that are sent with the token.
 */
final class TokenRotationCheck {
    private final Map<Configuration, List<Visit>> visits = new LinkedHashMap<>();
    private int window = Integer.MAX_VALUE;

    private record Visit(TraceEvent token, int messages) {}

    void window(final int messages) {
        window = messages;
    }

    void visit(final TraceEvent token, final int messages) {
        visits.computeIfAbsent(token.ring, _ -> new ArrayList<>()).add(new Visit(token, messages));
    }

    /** Runs the checks, once all visits are known. */
    void run(final TraceIndex index, final CheckReport report) {
        for (final List<Visit> ofRing : visits.values()) {
            final int base = ofRing.getFirst().token.tokenSeq;
            ofRing.sort(Comparator.comparingInt(visit -> visit.token.tokenSeq - base));
            for (int i = 1; i < ofRing.size(); i++) {
                final TraceEvent before = ofRing.get(i - 1).token;
                final TraceEvent token = ofRing.get(i).token;
                final boolean isSole = before.tokenSeq != token.tokenSeq || before.process == token.process;
                report.check(EvsProperty.HOLDER_NUMBERS, isSole, "two processes own the token at once", before, token);
            }
            if (window != Integer.MAX_VALUE) {
                checkWindow(ofRing, index.processes.size(), report);
            }
        }
    }

    /** A rotation ends with a visit, and starts after the same process's previous visit. */
    private void checkWindow(final List<Visit> ofRing, final int processes, final CheckReport report) {
        final long[] upTo = new long[processes];
        long total = 0;
        for (final Visit visit : ofRing) {
            total += visit.messages;
            final long messages = total - upTo[visit.token.process.number];
            report.exercised(EvsProperty.WINDOWS);
            if (messages > window) {
                report.broken(
                        EvsProperty.WINDOWS, messages + " messages in one rotation, which ends here", visit.token);
            }
            upTo[visit.token.process.number] = total;
        }
    }
}
