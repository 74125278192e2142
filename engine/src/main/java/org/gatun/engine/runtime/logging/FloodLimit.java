package org.gatun.engine.runtime.logging;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.gatun.engine.config.LogPriority;
import org.gatun.engine.config.RepeatLimit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A log sink that rate-limits each message template. Clients, peers and the network can trigger most messages at will,
 * and could otherwise fill the disk or saturate a CPU. Debug and trace messages, which only an administrator can
 * enable, are not limited. Confined to the output's thread.
 */
final class FloodLimit implements LogOutput.Sink {
    static final int LINES = 100;
    private static final Logger LOG = LoggerFactory.getLogger("MAIN");
    private static final long INTERVAL_NS = 10_000_000_000L;
    /** The maximum number of templates tracked. The engine has fewer, but libraries may generate theirs dynamically. */
    private static final int KINDS = 2000;

    private final String name;
    private final LogOutput.Sink sink;
    private final Map<String, RepeatLimit> kinds = new HashMap<>();

    /**
     * Wraps a sink.
     *
     * @param name the output's name in log messages
     */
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
