package org.gatun.sim.evs;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * A mutable copy of a trace, as lists of events, for falsifying it. Events are renumbered when it is converted back.
 */
final class TraceEditor {
    final List<List<Event>> processes = new ArrayList<>();

    /** An event as name-value pairs, with the process list that contains it. */
    static final class Event {
        final List<Event> process;
        final Map<String, String> values = new LinkedHashMap<>();

        private Event(final List<Event> process, final String line) {
            this.process = process;
            for (final String part : line.split(" ")) {
                final int equals = part.indexOf('=');
                values.put(part.substring(0, equals), part.substring(equals + 1));
            }
        }

        private Event(final List<Event> process, final Event original) {
            this.process = process;
            values.putAll(original.values);
        }

        String get(final String name) {
            return values.get(name);
        }

        boolean is(final String kind) {
            return get("ev").equals(kind);
        }

        int at() {
            return process.indexOf(this);
        }

        long seq() {
            return Long.parseLong(get("seq"));
        }

        boolean isOwn() {
            return get("m").startsWith(get("p") + '.');
        }

        boolean isIn(final char kind) {
            return get("c").charAt(0) == kind;
        }

        String ring() {
            return regularOf(get("c"));
        }

        List<String> members() {
            return List.of(get("members").split(","));
        }

        Event set(final String name, final String value) {
            values.put(name, value);
            return this;
        }

        /** Inserts a copy of this event into the same process, and returns the copy. */
        Event copy(final int at) {
            final Event copy = new Event(process, this);
            process.add(at, copy);
            return copy;
        }

        void remove() {
            process.remove(this);
        }

        void move(final int at) {
            final boolean isAfter = at() < at;
            remove();
            process.add(isAfter ? at - 1 : at, this);
        }

        private String line() {
            final StringBuilder line = new StringBuilder();
            values.forEach((name, value) -> line.append(line.isEmpty() ? "" : " ")
                    .append(name)
                    .append('=')
                    .append(value));
            return line.toString();
        }

        @Override
        public String toString() {
            return line();
        }
    }

    TraceEditor(final Trace trace) {
        for (final ProcessTrace process : trace.processes()) {
            final List<Event> events = new ArrayList<>();
            for (int event = 0; event < process.size(); event++) {
                events.add(new Event(events, process.line(event)));
            }
            processes.add(events);
        }
    }

    /** Creates an independent copy of another editor. */
    TraceEditor(final TraceEditor original) {
        for (final List<Event> process : original.processes) {
            final List<Event> events = new ArrayList<>();
            process.forEach(event -> events.add(new Event(events, event)));
            processes.add(events);
        }
    }

    static String regularOf(final String configuration) {
        final int slash = configuration.indexOf('/');
        return slash < 0 ? configuration : "R:" + configuration.substring(slash + 1);
    }

    /** Returns a random event that matches the predicate, or null. */
    Event any(final Random random, final Predicate<Event> predicate) {
        final List<Event> found = all(predicate);
        return found.isEmpty() ? null : found.get(random.nextInt(found.size()));
    }

    List<Event> all(final Predicate<Event> predicate) {
        return processes.stream().flatMap(List::stream).filter(predicate).toList();
    }

    /** Returns the nearest earlier or later event of one of the given kinds in the same process, or null. */
    static Event next(final Event event, final int step, final String... kinds) {
        for (int at = event.at() + step; at >= 0 && at < event.process.size(); at += step) {
            if (Arrays.asList(kinds).contains(event.process.get(at).get("ev"))) {
                return event.process.get(at);
            }
        }
        return null;
    }

    Event sendOf(final Event delivery) {
        final List<Event> found =
                all(event -> event.is("send") && event.get("m").equals(delivery.get("m")));
        return found.isEmpty() ? null : found.get(0);
    }

    /** Converts to a trace, renumbering each incarnation's events from 0. */
    Trace trace() {
        for (final List<Event> events : processes) {
            int index = 0;
            for (int at = 0; at < events.size(); at++) {
                index = at > 0
                                && events.get(at)
                                        .get("inc")
                                        .equals(events.get(at - 1).get("inc"))
                        ? index + 1
                        : 0;
                events.get(at).set("i", Integer.toString(index));
            }
        }
        return traceWithoutRenumbering();
    }

    /** Converts to a trace, keeping the events' current indices. */
    Trace traceWithoutRenumbering() {
        final Trace trace = new Trace();
        processes.forEach(events -> events.forEach(event -> append(event, trace)));
        return trace;
    }

    private static void append(final Event event, final Trace trace) {
        final ProcessTrace process = trace.process(EventText.parseProcess(event.get("p")));
        final EventKind kind = EventKind.valueOf(event.get("ev").toUpperCase(Locale.ROOT));
        process.add(kind, Integer.parseInt(event.get("inc")), Integer.parseInt(event.get("i")));
        for (final TraceEventField field : kind.fields) {
            final String text = event.get(field.text);
            switch (field.type) {
                case CONFIGURATION -> process.put(text.equals("-") ? Trace.NONE : trace.number(configuration(text)));
                case MESSAGE -> {
                    final String[] parts = text.split("\\.", -1);
                    process.put(EventText.parseProcess(parts[0]));
                    process.put(ProcessTrace.tag(Integer.parseInt(parts[1]), Long.parseLong(parts[2])));
                }
                case NUMBER -> process.put(Long.parseUnsignedLong(text));
                case HASH -> process.put(Long.parseUnsignedLong(text, 16));
                case SERVICE -> process.put(text.equals("safe") ? 1 : 0);
                case PROCESSES -> process.put(process.list(entries(text, EventText::parseProcess)));
                case CHANGES -> process.put(process.list(entries(text, EventText::parseChange)));
                case GROUP -> process.put(trace.group(URLDecoder.decode(text, StandardCharsets.UTF_8)));
            }
        }
    }

    private static ConfigurationId configuration(final String text) {
        final ConfigurationId old = ConfigurationId.parseRing(regularOf(text).substring(2));
        if (text.startsWith("R:")) {
            return old;
        }
        final ConfigurationId next = ConfigurationId.parseRing(text.substring(2, text.indexOf('/')));
        return ConfigurationId.transitional(next.rep(), next.seq(), old.rep(), old.seq());
    }

    private static long[] entries(final String text, final ToLongFunction<String> entry) {
        return text.isEmpty()
                ? new long[0]
                : Arrays.stream(text.split(",", -1)).mapToLong(entry).toArray();
    }
}
