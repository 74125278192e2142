package org.gatun.sim.evs;

/**
 * Checks a trace against each property of extended virtual synchrony. Runs in time linear in the number of events,
 * except for traces that violate ordering. Never throws because of a trace's content. It annotates the events, so a
 * trace must not be checked by two threads at once.
 */
public final class EvsChecker {
    private EvsChecker() {}

    /** Checks all ring and client properties of a trace. */
    public static CheckReport check(final Trace trace) {
        final CheckReport report = checkRing(trace);
        report.add(checkClients(trace));
        return report;
    }

    /** Checks the properties C1 to C9 of what CPG clients observed. */
    public static CheckReport checkClients(final Trace trace) {
        final CheckReport report = new CheckReport();
        final TraceIndex index = new TraceIndex(trace, /* ofClients= */ true);
        final boolean settled = index.processes.stream()
                .allMatch(client -> client.kinds.contains(EventKind.SETTLED) || !client.isJoined());
        if (!settled) {
            report.markInconclusive(EvsProperty.C6, EvsProperty.C7);
        }
        final TransitionCheck transitions = new TransitionCheck(
                report,
                "delivered by only one of two clients with the same views",
                (step, seen) -> new PermittedMessageLoss(step.process())
                        .mayHaveMissed(seen.message.originNode(), seen, step.to()));
        index.processes.forEach(client -> new ClientEventCheck(client, report, transitions).run(settled));
        OrderCheck.checkClients(index, report);
        return report;
    }

    /** Checks the properties of what the ring's processes observed. */
    public static CheckReport checkRing(final Trace trace) {
        final CheckReport report = new CheckReport();
        final TraceIndex index = new TraceIndex(trace, /* ofClients= */ false);
        final boolean settled = index.processes.stream().allMatch(ProcessHistory::isAtRest);
        final boolean hasTokens = index.processes.stream().anyMatch(process -> process.kinds.contains(EventKind.TOKEN));
        new MessageIndexingPass(report).run(index);
        final TransitionCheck transitions = new TransitionCheck(
                report,
                "delivered by only one of two processes that install the same next configuration",
                (_, _) -> false);
        final TokenRotationCheck rotations = new TokenRotationCheck();
        for (final ProcessHistory process : index.processes) {
            new ProcessEventCheck(process, report, transitions).run(settled);
            new TokenCheck(report, rotations, hasTokens).run(process);
        }
        rotations.run(index, report);
        index.forEach(EventKind.DLV, event -> CausalCheck.check(event, report));
        final PrecedenceGraph graph = OrderCheck.checkRing(index, report);
        if (graph.isAcyclic()) {
            PrimaryComponentCheck.run(index, report, graph);
        }
        if (settled) {
            new FinalStateCheck(index, report).run();
        } else {
            report.markInconclusive(EvsProperty.LAST_CONFIGURATION, EvsProperty.SELF_DELIVERY, EvsProperty.RELIABLE);
            report.markInconclusive(EvsProperty.SAFE, EvsProperty.SAFE_INSTALLED);
        }
        return report;
    }
}
