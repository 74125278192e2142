package org.gatun.sim.evs;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Formats trace events as lines such as {@code p=1 inc=0 i=7 ev=dlv m=2.0.5 c=R:1.8 seq=12 h=9f}.
 * {@link EventKind} and {@link TraceEventField} define the names and values.
 */
final class EventText {
    private EventText() {}

    static String line(final ProcessTrace process, final int event) {
        final EventKind kind = process.kind(event);
        final StringBuilder line = new StringBuilder("p=" + process(process.id()) + " inc=" + process.incarnation(event)
                + " i=" + process.index(event) + " ev=" + kind.text);
        for (final TraceEventField field : kind.fields) {
            line.append(' ').append(field.text).append('=').append(value(process, event, field));
        }
        return line.toString();
    }

    private static String value(final ProcessTrace process, final int event, final TraceEventField field) {
        final long word = process.get(event, field);
        return switch (field.type) {
            case CONFIGURATION ->
                word == Trace.NONE
                        ? "-"
                        : process.trace().configurations().get((int) word).toString();
            case MESSAGE -> message(word, process.tag(event));
            case NUMBER -> Long.toUnsignedString(word);
            case HASH -> Long.toHexString(word);
            case SERVICE -> word == 1 ? "safe" : "agreed";
            case PROCESSES -> join(process.entries(event, field), EventText::process);
            case CHANGES -> join(process.entries(event, field), EventText::change);
            case GROUP -> URLEncoder.encode(process.trace().groupName((int) word), StandardCharsets.UTF_8);
        };
    }

    private static String join(final List<Long> entries, final Function<Long, String> format) {
        return entries.stream().map(format).collect(Collectors.joining(","));
    }

    static String process(final long id) {
        final String node = Integer.toUnsignedString(MemberIds.nodeId(id));
        return MemberIds.pid(id) == 0 ? node : node + ':' + MemberIds.pid(id);
    }

    static long parseProcess(final String text) {
        final int colon = text.indexOf(':');
        return colon < 0
                ? MemberIds.id(Integer.parseUnsignedInt(text), 0)
                : MemberIds.id(
                        Integer.parseUnsignedInt(text.substring(0, colon)),
                        Integer.parseInt(text.substring(colon + 1)));
    }

    private static String change(final long change) {
        return process(MemberIds.withoutReason(change)) + '/' + MemberIds.reason(change);
    }

    static long parseChange(final String text) {
        final int slash = text.indexOf('/');
        return MemberIds.withReason(
                parseProcess(text.substring(0, Math.max(0, slash))), Integer.parseInt(text.substring(slash + 1)));
    }

    static String message(final long origin, final long tag) {
        return process(origin) + '.' + ProcessTrace.epochOf(tag) + '.' + ProcessTrace.counterOf(tag);
    }
}
