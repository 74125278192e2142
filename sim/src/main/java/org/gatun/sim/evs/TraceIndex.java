package org.gatun.sim.evs;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/** The ring processes or the clients of a trace, with the configurations, messages and views that they share. */
final class TraceIndex {
    final Trace trace;
    final List<ProcessHistory> processes = new ArrayList<>();
    final List<Configuration> configurations = new ArrayList<>();

    private final Map<Long, ProcessHistory> processesById = new HashMap<>();
    private final Map<Message.Id, Message> messages = new LinkedHashMap<>();

    /** Indexes the clients of a trace, or else its ring processes. */
    TraceIndex(final Trace trace, final boolean ofClients) {
        this.trace = trace;
        for (final ConfigurationId id : trace.configurations()) {
            configurations.add(
                    new Configuration(id, id.transitional() ? configuration(trace.number(id.regularOf())) : null));
        }
        for (final ProcessTrace process : trace.processes()) {
            if ((MemberIds.pid(process.id()) != 0) == ofClients) {
                processes.add(new ProcessHistory(this, processes.size(), process));
                processesById.put(process.id(), processes.getLast());
            }
        }
        processes.forEach(this::link);
    }

    private void link(final ProcessHistory process) {
        final Map<TraceEvent.ViewId, Integer> views = new HashMap<>();
        for (final TraceEvent event : process.events) {
            switch (event.kind) {
                case SEND, REPEAT -> linkMessage(event);
                case DLV, GOT -> linkMessage(event).addDelivery(event);
                case ACCEPTED -> {
                    final Message message = linkMessage(event);
                    message.send = Objects.requireNonNullElse(message.send, event);
                }
                case VIEW -> event.view = event.viewId(views.merge(event.viewId(0), 1, Integer::sum) - 1);
                default -> {}
            }
        }
    }

    private Message linkMessage(final TraceEvent event) {
        event.message = messages.computeIfAbsent(
                new Message.Id(event.get(TraceEventField.M), event.process.trace.tag(event.position)),
                id -> new Message(id, processes.size()));
        return event.message;
    }

    /** Returns the configuration with a number, or {@code null} for {@link Trace#NONE}. */
    Configuration configuration(final int number) {
        return number == Trace.NONE ? null : configurations.get(number);
    }

    /** Returns the process with an id, or {@code null} if it has no trace. */
    ProcessHistory process(final long id) {
        return processesById.get(id);
    }

    Collection<Message> messages() {
        return messages.values();
    }

    /** Visits the events of one kind, process by process. */
    void forEach(final EventKind kind, final Consumer<TraceEvent> action) {
        for (final ProcessHistory process : processes) {
            for (final TraceEvent event : process.events) {
                if (event.kind == kind) {
                    action.accept(event);
                }
            }
        }
    }
}
