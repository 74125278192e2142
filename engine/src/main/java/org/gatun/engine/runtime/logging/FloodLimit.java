package org.gatun.engine.runtime.logging;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.gatun.engine.config.LogPriority;
import org.gatun.engine.config.RepeatLimit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets each kind of line through so many times in an interval: clients, other nodes and the network can cause most
 * lines as often as they like, and a full disk or a busy processor would be theirs to have. Lines that only an
 * administrator can ask for, of debug and trace priority, all pass. One thread, the output's.
 */
final class FloodLimit implements LogOutput.Sink {
    static final int LINES = 100;
    private static final Logger LOG = LoggerFactory.getLogger("MAIN");
    private static final long INTERVAL_NS = 10_000_000_000L;
    /** There are fewer in the engine; libraries may make up theirs. */
    private static final int KINDS = 2000;

    private final String name;
    private final LogOutput.Sink sink;
    private final Map<String, RepeatLimit> kinds = new HashMap<>();

    /** @param name what lines about it call it */
    FloodLimit(final String name, final LogOutput.Sink sink) {
        this.name = name;
        this.sink = sink;
    }

    @Override
    public void write(final LogLine line) throws IOException {
        if (line.priority().compareTo(LogPriority.DEBUG) >= 0) {
            sink.write(line);
            return;
        }
        if (kinds.size() == KINDS) {
            kinds.clear();
        }
        final String kind = String.valueOf(line.event().getMessage());
        final RepeatLimit limit = kinds.computeIfAbsent(kind, any -> new RepeatLimit(LINES, INTERVAL_NS));
        if (limit.permits(System.nanoTime())) {
            final long left = limit.takeSuppressed();
            if (left > 0) {
                LOG.warn("Suppressed {} similar messages in {}: {}", left, name, kind);
            }
            sink.write(line);
        }
    }

    @Override
    public void reopen() throws IOException {
        sink.reopen();
    }

    @Override
    public void close() throws IOException {
        sink.close();
    }
}
