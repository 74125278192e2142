package org.gatun.sim.evs;

/** Checks the properties that need a settled trace: agreement on the final configuration, and safe delivery. */
record FinalStateCheck(TraceIndex index, CheckReport report) {
    void run() {
        index.processes.stream().filter(process -> process.last != null).forEach(this::checkLastConfiguration);
        index.forEach(EventKind.DLV, event -> {
            final TraceEvent send = event.message.send;
            if (event.isFirstDelivery() && send != null && send.safe) {
                checkSafe(event);
            }
        });
    }

    private void checkLastConfiguration(final ProcessHistory process) {
        final EvsProperty property = EvsProperty.LAST_CONFIGURATION;
        final TraceEvent installed = process.installations.get(process.last);
        report.check(property, !process.last.isTransitional(), "ends in a transitional configuration", installed);
        for (final ProcessId id : process.last.members()) {
            final ProcessHistory member = index.process(id);
            if (member == null || member.events.isEmpty()) {
                report.broken(property, "a member has no trace: " + id, installed);
            } else if (member.last != process.last) {
                final String what = "a member does not end here: " + id;
                report.broken(property, what, installed, member.events.getLast());
            }
        }
    }

    private void checkSafe(final TraceEvent event) {
        final Message message = event.message;
        final Configuration configuration = event.configuration;
        if (configuration == null || configuration.installation == null || configuration.regular != message.ring) {
            return;
        }
        final boolean isRegular = !configuration.isTransitional();
        report.exercised(EvsProperty.SAFE);
        report.exercised(EvsProperty.SAFE_INSTALLED, isRegular ? 1 : 0);
        for (final ProcessId id : configuration.members()) {
            final ProcessHistory member = index.process(id);
            if (member == null || (message.deliveryAt(member) == null && !member.failedIn.contains(message.ring))) {
                report.broken(EvsProperty.SAFE, "not delivered by " + id, message.send, event);
            }
            if (isRegular && (member == null || !member.installations.containsKey(configuration))) {
                final String what = "configuration not installed by " + id;
                report.broken(EvsProperty.SAFE_INSTALLED, what, message.send, event);
            }
        }
    }
}
