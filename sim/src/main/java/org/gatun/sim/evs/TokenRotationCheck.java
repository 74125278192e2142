package org.gatun.sim.evs;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Collects the token visits of all rings, orders them by token sequence number, and checks token ownership and the
 * message limit per rotation.
 */
final class TokenRotationCheck {
    private final TraceIndex history;
    private final CheckReport report;
    private final List<List<Visit>> visits = new ArrayList<>();
    private int window = Integer.MAX_VALUE;

    private record Visit(int tokenSeq, int process, int event, int messages) {}

    TokenRotationCheck(final TraceIndex history, final CheckReport report) {
        this.history = history;
        this.report = report;
        for (int i = 0; i < history.trace.configurationCount(); i++) {
            visits.add(null);
        }
    }

    void window(final int messages) {
        window = messages;
    }

    void visit(final int ring, final int tokenSeq, final int process, final int event, final int messages) {
        if (visits.get(ring) == null) {
            visits.set(ring, new ArrayList<>());
        }
        visits.get(ring).add(new Visit(tokenSeq, process, event, messages));
    }

    /** Runs the checks, once all visits are known. */
    void run() {
        for (final List<Visit> ofRing : visits) {
            if (ofRing != null) {
                final int base = ofRing.get(0).tokenSeq;
                ofRing.sort(Comparator.comparingInt(visit -> visit.tokenSeq - base));
                checkHolders(ofRing);
                if (window != Integer.MAX_VALUE) {
                    checkWindow(ofRing);
                }
            }
        }
    }

    /** Checks that no two processes hold a token with the same sequence number. */
    private void checkHolders(final List<Visit> ofRing) {
        for (int i = 1; i < ofRing.size(); i++) {
            final Visit before = ofRing.get(i - 1);
            final Visit visit = ofRing.get(i);
            report.exercised(EvsProperty.HOLDER_NUMBERS);
            if (before.tokenSeq == visit.tokenSeq && before.process != visit.process) {
                report.broken(
                        EvsProperty.HOLDER_NUMBERS,
                        "two processes own the token at once",
                        history.event(before.process, before.event),
                        history.event(visit.process, visit.event));
            }
        }
    }

    /**
     * Checks the window of each rotation, which ends with a visit and starts after the same process's previous visit.
     */
    private void checkWindow(final List<Visit> ofRing) {
        final long[] upTo = new long[history.processes.length];
        long total = 0;
        for (final Visit visit : ofRing) {
            total += visit.messages;
            report.exercised(EvsProperty.WINDOWS);
            if (total - upTo[visit.process] > window) {
                report.broken(
                        EvsProperty.WINDOWS,
                        total - upTo[visit.process] + " messages in one rotation, which ends here",
                        history.event(visit.process, visit.event));
            }
            upTo[visit.process] = total;
        }
    }
}
