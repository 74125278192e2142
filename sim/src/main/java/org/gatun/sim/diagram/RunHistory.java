package org.gatun.sim.diagram;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.sim.cluster.SimObserver;
import org.gatun.sim.evs.ConfigurationId;
import org.gatun.sim.evs.ProcessId;
import org.gatun.sim.evs.ProcessTrace;
import org.gatun.sim.evs.Trace;
import org.gatun.sim.evs.TraceEvent;
import org.gatun.sim.network.Datagram;
import org.gatun.sim.network.FaultyNetwork;
import org.gatun.sim.plan.Fault;
import org.gatun.sim.ring.TotemFrame;

/**
 * Records all events of a simulation run for drawing a diagram. Times are nanoseconds on the cluster's clock. Not
 * thread-safe.
 */
final class RunHistory implements SimObserver {
    /** The transmission of one frame to one node. {@code arrivesNs} is {@link FaultyNetwork#NEVER} if the frame was lost. */
    record Flight(long sentNs, long arrivesNs, int from, int to, byte type, String label) {}

    /** A state change of a node. The state is {@code null} when the node goes down. */
    record Entry(long ns, int node, RingState state) {}

    /** A one-line annotation for a fault or configuration change. Node 0 denotes the network. */
    record Note(long ns, int node, Kind kind, String text) {
        enum Kind {
            FAULT,
            TRANSITIONAL,
            REGULAR
        }
    }

    /** The length at which the description of a fault is cut off. */
    private static final int NOTE_MAX = 100;

    final List<Flight> flights = new ArrayList<>();
    final List<Entry> entries = new ArrayList<>();
    final List<Note> notes = new ArrayList<>();
    /** By process and size of its trace, the time at which the trace first had that size. */
    private final Map<ProcessId, TreeMap<Integer, Long>> growths = new HashMap<>();

    private final int firstSeq;
    private long lastNs;

    /**
     * Creates an empty history.
     *
     * @param firstSeq the sequence number that labels show as message 0
     */
    RunHistory(final int firstSeq) {
        this.firstSeq = firstSeq;
    }

    /** Returns the time of a trace event. */
    long timeOf(final TraceEvent event) {
        final TreeMap<Integer, Long> times = growths.get(event.processId);
        return times.ceilingEntry(Math.min(event.position + 1, times.lastKey())).getValue();
    }

    long lastNs() {
        return lastNs;
    }

    @Override
    public void sent(final long nowNs, final Datagram datagram, final long arrivalNs) {
        final byte[] frame = datagram.bytes();
        final String label = frame.length < TotemFrame.MIN_LENGTH ? "?" : new TotemFrame(frame).label(firstSeq);
        flights.add(
                new Flight(nowNs, arrivalNs, datagram.from(), datagram.to(), frame.length > 3 ? frame[3] : 0, label));
    }

    @Override
    public void entered(final long nowNs, final int node, final RingState state) {
        entries.add(new Entry(nowNs, node, state));
    }

    @Override
    public void installed(final long nowNs, final int node, final ConfigurationId configuration, final int[] members) {
        final String ring = ConfigurationId.text(configuration.ring());
        notes.add(new Note(
                nowNs,
                node,
                configuration.transitional() ? Note.Kind.TRANSITIONAL : Note.Kind.REGULAR,
                ring + " {" + ranges(members) + "}"));
    }

    /** Formats ascending numbers as ranges, such as {@code 1-4,7}. */
    static String ranges(final int[] numbers) {
        final StringBuilder text = new StringBuilder();
        for (int i = 0; i < numbers.length; i++) {
            int end = i;
            while (end + 1 < numbers.length && numbers[end + 1] == numbers[end] + 1) {
                end++;
            }
            text.append(i == 0 ? "" : ",").append(numbers[i]);
            if (end > i) {
                text.append(end == i + 1 ? "," : "-").append(numbers[end]);
            }
            i = end;
        }
        return text.toString();
    }

    @Override
    public void fault(final long nowNs, final Fault fault, final boolean begins) {
        final int node = fault.culprits().size() == 1 ? fault.culprits().getFirst() : 0;
        final String text = begins ? fault.toString() : "end of " + fault.kind();
        if (begins || fault.endMs() > fault.startMs()) {
            notes.add(new Note(nowNs, node, Note.Kind.FAULT, text.substring(0, Math.min(text.length(), NOTE_MAX))));
        }
        if (fault.kind().stopsEngine()) {
            entries.add(new Entry(nowNs, node, begins ? null : RingState.OPERATIONAL));
        }
    }

    @Override
    public void advanced(final long nowNs, final Trace trace) {
        lastNs = nowNs;
        for (final ProcessTrace process : trace.processes()) {
            growths.computeIfAbsent(process.id, _ -> new TreeMap<>()).putIfAbsent(process.size(), nowNs);
        }
    }
}
