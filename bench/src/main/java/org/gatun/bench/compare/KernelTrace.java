package org.gatun.bench.compare;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The kernel's tracepoints on the path of isolated messages, which divide their latency into stages. Immutable. */
final class KernelTrace {
    /** The fields of {@code perf script} that the constructor needs. */
    static final String FIELDS = "pid,tid,time,event,trace";

    private static final Pattern LINE =
            Pattern.compile("(?m)^ *(\\d+)/(\\d+) +(\\d+)[.](\\d{9}): +(\\S+): (?:comm=.* pid=(\\d+))?");

    /** What a thread does at a tracepoint. */
    enum Kind {
        /** Wakes another thread. */
        WAKE("sched:sched_waking"),
        /** Returns from a wait. */
        RESUME("syscalls:sys_exit_epoll_pwait2", "syscalls:sys_exit_ppoll"),
        /** Begins to send datagrams. */
        SEND("syscalls:sys_enter_sendmmsg"),
        /** Has received datagrams. */
        RECEIVE("syscalls:sys_exit_recvmmsg"),
        /** Begins to signal a client. */
        SIGNAL("syscalls:sys_enter_sendto");

        @SuppressWarnings("ImmutableEnumChecker") // List.of returns an immutable list.
        final List<String> tracepoints;

        Kind(final String... tracepoints) {
            this.tracepoints = List.of(tracepoints);
        }
    }

    /** A stage of a path. It ends with the next event of this kind in this process. */
    record Stage(Metric metric, long pid, Kind end) {}

    /** For {@link Kind#WAKE}, the thread is the one that is woken. */
    private record Event(long ns, Kind kind, long pid, long thread) {}

    private final NavigableMap<Long, Event> events = new TreeMap<>();

    /** Parses the output of {@code perf script --ns}. */
    KernelTrace(final String script) {
        LINE.matcher(script).results().forEach(this::add);
    }

    private void add(final MatchResult line) {
        for (final Kind kind : Kind.values()) {
            if (kind.tracepoints.contains(line.group(5))) {
                final long ns = Long.parseLong(line.group(3) + line.group(4));
                final long thread = Long.parseLong(line.group(kind == Kind.WAKE ? 6 : 2));
                events.put(ns, new Event(ns, kind, Long.parseLong(line.group(1)), thread));
            }
        }
    }

    /**
     * Returns the median of each stage. A message that did not take the path is left out.
     *
     * @param path the stages until the engine signals the client
     * @param client the process id of the receiving client
     * @param times the output of that client; see {@code times} in {@code cpgload.c}
     */
    Map<Metric, Double> medians(final List<Stage> path, final long client, final String times) {
        final String[] words = times.strip().split(" ", -1);
        final List<Results.Run> messages = new ArrayList<>();
        for (int i = 0; i + 1 < words.length; i += 2) {
            follow(path, client, Long.parseLong(words[i]), Long.parseLong(words[i + 1]))
                    .ifPresent(values -> messages.add(new Results.Run("", Contender.GATUN, 0, values)));
        }
        final Results all = new Results("", messages);
        final Map<Metric, Double> medians = new EnumMap<>(Metric.class);
        messages.stream()
                .limit(1)
                .flatMap(run -> run.values().keySet().stream())
                .forEach(metric -> medians.put(metric, all.median(metric)));
        medians.put(Metric.MATCHED_PERCENT, 100.0 * messages.size() / (words.length / 2.0));
        return medians;
    }

    private Optional<Map<Metric, Double>> follow(
            final List<Stage> path, final long client, final long sentNs, final long deliveredNs) {
        final Map<Metric, Double> us = new EnumMap<>(Metric.class);
        long fromNs = sentNs;
        long wakeUpsNs = 0;
        for (final Stage stage : path) {
            final Event end = first(fromNs, deliveredNs, event -> event.kind == stage.end && event.pid == stage.pid);
            if (end == null) {
                return Optional.empty();
            }
            us.merge(stage.metric, (end.ns - fromNs) / 1e3, Double::sum);
            wakeUpsNs += wakeUpNs(end.thread, fromNs, end.ns);
            fromNs = end.ns;
        }
        us.put(Metric.SIGNAL_TO_CLIENT_US, (deliveredNs - fromNs) / 1e3);
        us.put(Metric.TOTAL_US, (deliveredNs - sentNs) / 1e3);
        us.put(Metric.WAKE_UPS_US, (wakeUpsNs + wakeUpNs(client, fromNs, deliveredNs)) / 1e3);
        us.put(Metric.WITHOUT_NETWORK_US, us.get(Metric.TOTAL_US) - us.get(Metric.SOCKET_TO_SOCKET_US));
        return Optional.of(us);
    }

    /** Returns the time from the thread's wake-up until its wait returned, or 0 if it was not asleep. */
    private long wakeUpNs(final long thread, final long fromNs, final long toNs) {
        final Event wake = first(fromNs, toNs, event -> event.kind == Kind.WAKE && event.thread == thread);
        final Event resume = wake == null
                ? null
                : first(wake.ns, toNs, event -> event.kind == Kind.RESUME && event.thread == thread);
        return resume == null ? 0 : resume.ns - wake.ns;
    }

    /** Returns the first matching event after one time and up to another, or {@code null}. */
    private Event first(final long fromNs, final long toNs, final Predicate<Event> matches) {
        return events.subMap(fromNs, false, toNs, true).values().stream()
                .filter(matches)
                .findFirst()
                .orElse(null);
    }
}
