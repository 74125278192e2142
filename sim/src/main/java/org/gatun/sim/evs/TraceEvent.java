package org.gatun.sim.evs;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * One event of a trace, with what the latest check has derived about it. Its {@link EventKind} defines which of the
 * recorded fields apply. Not thread-safe.
 */
public final class TraceEvent {
    public final ProcessId processId;
    /** The position among the events of the process, across its incarnations. */
    public final int position;

    final EventKind kind;
    int incarnation;
    /** The position among the events of the incarnation. */
    int index;
    /** The configuration that the event installs, reports on or occurs in, or {@code null}. */
    ConfigurationId configurationId;
    /** The configuration before an installed one, or {@code null} at the start of an incarnation. */
    ConfigurationId previousId;
    /** The ring of a token, retransmission, request, view or notification, or {@code null}. */
    ConfigurationId ringId;

    Message.Id messageId;
    /** A hash of the payload. */
    long hash;

    /** The order in which sends, skips, reservations and deliveries of all processes were recorded, or 0 if unknown. */
    long time;

    int seq;
    int lastSeq;
    int tokenSeq;
    int aru;
    int maxPerRotation;
    int maxPerVisit;
    boolean safe;
    boolean parked;
    boolean quorate;
    boolean synchronising;
    String group;
    List<ProcessId> members;
    List<ProcessId.Change> left;
    List<ProcessId.Change> joined;

    // ---- derived by a check

    ProcessHistory process;
    Configuration configuration;
    Configuration ring;
    Message message;
    /** The view that the event delivers, or {@code null}. */
    ViewId view;
    /** For a delivery, the length of the gap-free prefix of the ring's order that had been delivered before. */
    int prefixBefore;

    /** What identifies a view at all clients: its content, and how many identical views the client had before it. */
    record ViewId(String content, int before) {}

    TraceEvent(final ProcessId processId, final int position, final EventKind kind) {
        this.processId = processId;
        this.position = position;
        this.kind = kind;
    }

    /** Returns whether the event lists a node's ring process as a member. */
    boolean hasNode(final int nodeId) {
        return members.contains(ProcessId.ofNode(nodeId));
    }

    /** Returns the owner of a number of this reservation. */
    ProcessId ownerOf(final int number) {
        return members.get((number - seq) % members.size());
    }

    boolean isFirstDelivery() {
        return message != null && message.deliveryAt(process) == this;
    }

    /** Formats the event as a line of a trace file, such as {@code p=1 inc=0 i=7 ev=fail c=R:1.8}. */
    public String line() {
        return "p=" + processId + " inc=" + incarnation + " i=" + index + " ev="
                + kind.name().toLowerCase(Locale.ROOT) + content();
    }

    /** Formats the fields of the event's kind, each after a space. */
    String content() {
        return kind.fields.stream().map(name -> " " + name + '=' + value(name)).collect(Collectors.joining());
    }

    private Object value(final String field) {
        return switch (field) {
            case "id", "c" -> Objects.toString(configurationId, "-");
            case "prev" -> Objects.toString(previousId, "-");
            case "ring" -> Objects.toString(ringId, "-");
            case "m" -> messageId;
            case "h" -> Long.toHexString(hash);
            case "seq" -> Integer.toUnsignedString(seq);
            case "last" -> Integer.toUnsignedString(lastSeq);
            case "parked" -> parked ? 1 : 0;
            case "tseq" -> Integer.toUnsignedString(tokenSeq);
            case "aru" -> Integer.toUnsignedString(aru);
            case "window" -> maxPerRotation;
            case "visit" -> maxPerVisit;
            case "svc" -> safe ? "safe" : "agreed";
            case "quorate" -> quorate ? 1 : 0;
            case "sync" -> synchronising ? 1 : 0;
            case "g" -> URLEncoder.encode(group, StandardCharsets.UTF_8);
            case "members" -> join(members);
            case "left" -> join(left);
            case "joined" -> join(joined);
            default -> throw new IllegalArgumentException("unknown field: " + field);
        };
    }

    private static String join(final List<?> entries) {
        return entries.stream().map(Object::toString).collect(Collectors.joining(","));
    }
}
