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
import java.util.function.Function;
import java.util.function.Predicate;
import org.gatun.engine.totem.RingId;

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
            for (final TraceEvent event : process.events) {
                events.add(new Event(events, event.line()));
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

    private static void append(final Event source, final Trace trace) {
        final EventKind kind = EventKind.valueOf(source.get("ev").toUpperCase(Locale.ROOT));
        final TraceEvent event = trace.process(ProcessId.parse(source.get("p"))).add(kind);
        event.incarnation = Integer.parseInt(source.get("inc"));
        event.index = Integer.parseInt(source.get("i"));
        for (final String field : kind.fields) {
            final String text = source.get(field);
            switch (field) {
                case "id", "c" -> event.configurationId = configuration(text, trace);
                case "prev" -> event.previousId = configuration(text, trace);
                case "ring" -> event.ringId = configuration(text, trace);
                case "m" -> event.messageId = message(text.split("\\.", -1));
                case "h" -> event.hash = Long.parseUnsignedLong(text, 16);
                case "seq" -> event.seq = (int) Long.parseLong(text);
                case "last" -> event.lastSeq = (int) Long.parseLong(text);
                case "parked" -> event.parked = text.equals("1");
                case "tseq" -> event.tokenSeq = (int) Long.parseLong(text);
                case "aru" -> event.aru = (int) Long.parseLong(text);
                case "window" -> event.maxPerRotation = Integer.parseInt(text);
                case "visit" -> event.maxPerVisit = Integer.parseInt(text);
                case "svc" -> event.safe = text.equals("safe");
                case "quorate" -> event.quorate = text.equals("1");
                case "sync" -> event.synchronising = text.equals("1");
                case "g" -> event.group = URLDecoder.decode(text, StandardCharsets.UTF_8);
                case "members" -> event.members = entries(text, ProcessId::parse);
                case "left" -> event.left = entries(text, ProcessId.Change::parse);
                case "joined" -> event.joined = entries(text, ProcessId.Change::parse);
                default -> throw new IllegalArgumentException("unknown field: " + field);
            }
        }
    }

    private static Message.Id message(final String[] parts) {
        return new Message.Id(ProcessId.parse(parts[0]), Integer.parseInt(parts[1]), Long.parseLong(parts[2]));
    }

    private static ConfigurationId configuration(final String text, final Trace trace) {
        if (text.equals("-")) {
            return null;
        }
        final List<RingId> rings = Arrays.stream(text.substring(2).split("/"))
                .map(ConfigurationId::parseRing)
                .toList();
        return trace.intern(new ConfigurationId(rings.getFirst(), rings.size() == 1 ? null : rings.getLast()));
    }

    private static <T> List<T> entries(final String text, final Function<String, T> entry) {
        return text.isEmpty()
                ? List.of()
                : Arrays.stream(text.split(",", -1)).map(entry).toList();
    }
}
