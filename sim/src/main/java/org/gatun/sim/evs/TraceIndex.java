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
    final Map<ConfigurationId, Configuration> configurations = new HashMap<>();

    private final Map<ProcessId, ProcessHistory> processesById = new HashMap<>();
    private final Map<Message.Id, Message> messages = new LinkedHashMap<>();

    /** Indexes the clients of a trace, or else its ring processes, and links their events to this index. */
    TraceIndex(final Trace trace, final boolean ofClients) {
        this.trace = trace;
        for (final ConfigurationId id : trace.configurations()) {
            final ConfigurationId before = id.transitional() ? ConfigurationId.regular(id.oldRing()) : null;
            configurations.put(id, new Configuration(id, configurations.get(before)));
        }
        for (final ProcessTrace process : trace.processes()) {
            if ((process.id.pid() != 0) == ofClients) {
                processes.add(new ProcessHistory(this, processes.size(), process));
                processesById.put(process.id, processes.getLast());
            }
        }
        processes.forEach(this::link);
    }

    private void link(final ProcessHistory process) {
        final Map<String, Integer> views = new HashMap<>();
        for (final TraceEvent event : process.events) {
            process.kinds.add(event.kind);
            event.process = process;
            event.configuration = configurations.get(event.configurationId);
            event.ring = configurations.get(event.ringId);
            if (event.messageId != null) {
                event.message = messages.computeIfAbsent(event.messageId, id -> new Message(id, processes.size()));
            }
            switch (event.kind) {
                case DLV, GOT -> event.message.addDelivery(event);
                case ACCEPTED -> event.message.send = Objects.requireNonNullElse(event.message.send, event);
                case VIEW -> {
                    final String content = event.content();
                    event.view = new TraceEvent.ViewId(content, views.merge(content, 1, Integer::sum) - 1);
                }
                default -> {}
            }
        }
    }

    /** Returns the process with an id, or {@code null} if it has no trace. */
    ProcessHistory process(final ProcessId id) {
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
