package org.gatun.sim.evs;

/** One pass over a process's events that tracks its current configuration and checks each event against it. */
final class ProcessEventCheck {
    private static final EvsProperty CLAIMED = EvsProperty.CLAIMED_CONFIGURATION;

    private final ProcessHistory process;
    private final CheckReport report;
    private final TransitionCheck transitions;
    private final RingDeliveries ring;
    private int nextIndex;
    private boolean failed;
    /** The current configuration, or {@code null}. The next field is the position of the first event in it. */
    private Configuration current;

    private int currentFrom;

    ProcessEventCheck(final ProcessHistory process, final CheckReport report, final TransitionCheck transitions) {
        this.process = process;
        this.report = report;
        this.transitions = transitions;
        ring = new RingDeliveries(report);
    }

    /** Checks this process's events in order. {@code settled} is whether every process that has not failed has settled. */
    void run(final boolean settled) {
        for (final TraceEvent event : process.events) {
            checkIndex(event);
            switch (event.kind) {
                case CONF -> install(event);
                case SEND -> send(event);
                case SKIP -> checkConfiguration(event);
                case DLV -> deliver(event);
                case FAIL -> fail(event);
                case QUORUM -> quorum(event);
                default -> {}
            }
        }
        if (!failed && current != null) {
            process.last = current;
            if (settled) {
                transitions.compare(EvsProperty.RELIABLE, current, null, stepUpTo(process.events.size()));
            }
            ring.close(settled, process.events.getLast());
        }
    }

    private TransitionCheck.Step stepUpTo(final int position) {
        return new TransitionCheck.Step(process, currentFrom, position);
    }

    private void checkIndex(final TraceEvent event) {
        final TraceEvent before = process.events.get(Math.max(0, event.position - 1));
        if (event.incarnation != before.incarnation) {
            if (!failed || event.incarnation < before.incarnation) {
                final String what = "an incarnation starts before the previous one has failed";
                report.broken(EvsProperty.SEQUENTIAL, what, before, event);
            }
            if (!failed) {
                ring.close(/* survived= */ false, event);
            }
            nextIndex = 0;
            failed = false;
            current = null;
        }
        report.exercised(EvsProperty.SEQUENTIAL);
        if (event.index != nextIndex) {
            report.broken(EvsProperty.SEQUENTIAL, "index " + nextIndex + " expected", event);
        }
        nextIndex = event.index + 1;
    }

    private void checkConfiguration(final TraceEvent event) {
        report.check(
                CLAIMED,
                !failed && event.configuration == current && (current != null || event.kind == EventKind.FAIL),
                failed
                        ? "an event after the process has failed"
                        : "an event outside the process's current configuration",
                process.installations.get(current),
                event);
    }

    private void quorum(final TraceEvent event) {
        final boolean isInstalled = !failed && process.installations.containsKey(event.configuration);
        report.check(CLAIMED, isInstalled, "reports on a configuration that it has not installed", event);
    }

    private void install(final TraceEvent event) {
        final Configuration next = event.configuration;
        report.exercised(CLAIMED);
        if (failed || process.index.configurations.get(event.previousId) != current || !follows(next)) {
            report.broken(CLAIMED, "a configuration that does not follow the previous one", event);
        } else if (!event.members.contains(process.id)) {
            report.broken(CLAIMED, "installed by a non-member", event);
        }
        final TraceEvent before = process.installations.putIfAbsent(next, event);
        report.check(EvsProperty.UNIQUE_CONFIGURATION, before == null, "installed twice", before, event);
        if (next.installation == null) {
            next.installation = event;
        } else {
            final boolean agrees = next.members().equals(event.members);
            report.check(EvsProperty.CONSENSUS, agrees, "two sets of members", next.installation, event);
        }
        if (current != null) {
            transitions.compare(EvsProperty.FAILURE_ATOMICITY, current, next, stepUpTo(event.position));
        }
        if (!next.isTransitional()) {
            ring.close(/* survived= */ true, event);
            ring.open(next);
        }
        current = next;
        currentFrom = event.position + 1;
    }

    /**
     * Returns whether a configuration may follow the current one. A transitional configuration must start from the
     * current ring and lead to the new ring in its id.
     */
    private boolean follows(final Configuration next) {
        if (current == null) {
            return true;
        }
        if (next.isTransitional()) {
            return next.regular == current;
        }
        return !current.isTransitional() || current.id.ring().equals(next.id.ring());
    }

    private void send(final TraceEvent event) {
        checkConfiguration(event);
        if (current != null && current.isTransitional()) {
            report.broken(EvsProperty.ONCE, "sent in a transitional configuration", event);
        }
        if (event.message.send == event) {
            ring.sent(event.message);
        }
    }

    private void deliver(final TraceEvent event) {
        checkConfiguration(event);
        final Message message = event.message;
        report.check(EvsProperty.ONCE, event.isFirstDelivery(), "delivered twice", message.deliveryAt(process), event);
        report.exercised(EvsProperty.SENT);
        event.prefixBefore = ring.prefix();
        if (!event.isFirstDelivery()) {
            return;
        }
        if (message.send == null) {
            report.broken(EvsProperty.SENT, "delivered, but never sent", event);
        } else if (event.configuration != null && event.configuration.regular != message.ring) {
            report.broken(EvsProperty.SENT, "delivered on another ring than sent", message.send, event);
            return;
        }
        ring.delivered(event);
    }

    private void fail(final TraceEvent event) {
        checkConfiguration(event);
        if (current != null) {
            process.failedIn.add(current.regular);
        }
        ring.close(/* survived= */ false, event);
        failed = true;
    }
}
