package org.gatun.test.coordination;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.gatun.test.coordination.Grant.End;

/**
 * What {@link StoreWorkload} processes have recorded. Each line is a time, an id, an event and its fields. Not
 * thread-safe.
 */
final class History {
    private final Map<String, Call> calls = new LinkedHashMap<>();
    private final Map<String, Grant> grants = new LinkedHashMap<>();
    private final List<String> errors = new ArrayList<>();

    /**
     * Adds the lines of one process, except for an incomplete last one.
     *
     * @param killedNs when the killing of the process began, or {@link Call#NEVER}. From then on, errors and
     *     losses are expected. A grant without a recorded end counts as held until then
     */
    History add(final String process, final String text, final long killedNs) {
        text.substring(0, text.lastIndexOf('\n') + 1).lines().forEach(line -> {
            final String[] fields = line.split(" ", -1);
            add(process, Long.parseLong(fields[0]), killedNs, fields);
        });
        if (killedNs != Call.NEVER) {
            grants.replaceAll((id, grant) -> grant.process().equals(process) && grant.end() == End.NONE
                    ? grant.ended(killedNs, killedNs, End.KILLED)
                    : grant);
        }
        return this;
    }

    private void add(final String process, final long timeNs, final long killedNs, final String[] fields) {
        final String id = fields[1];
        switch (fields[2]) {
            case "RETURN" ->
                calls.put(id, calls.get(id).returned(timeNs, Long.parseLong(fields[3]), Change.parse(fields[4])));
            case "GRANT" -> {
                final long token = Long.parseLong(fields[4]);
                final long requestedNs = Long.parseLong(fields[5]);
                grants.put(
                        id,
                        new Grant(process, fields[3], token, requestedNs, timeNs, Call.NEVER, Call.NEVER, End.NONE));
            }
            case "RELEASED", "LOST" -> {
                final End end = timeNs < killedNs ? End.valueOf(fields[2]) : End.KILLED;
                grants.put(id, grants.get(id).ended(Long.parseLong(fields[3]), timeNs, end));
            }
            case "ERROR" -> {
                if (timeNs < killedNs) {
                    errors.add(String.join(" ", fields));
                }
            }
            default -> {
                final Call.Kind kind = Call.Kind.valueOf(fields[2]);
                final long argument = Long.parseLong(fields[4]);
                calls.put(id, new Call(id, kind, fields[3], argument, timeNs, Call.NEVER, 0, List.of()));
            }
        }
    }

    /** Returns the calls as they were at one moment: a later result is unknown. */
    List<Call> callsAt(final long timeNs) {
        return calls.values().stream()
                .map(call -> call.returnedNs() < timeNs ? call : call.returned(Call.NEVER, 0, List.of()))
                .toList();
    }

    List<Grant> grants() {
        return List.copyOf(grants.values());
    }

    /** Returns the failures other than timeouts. */
    List<String> errors() {
        return List.copyOf(errors);
    }
}
