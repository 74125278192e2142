package org.gatun.engine.runtime.logging;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.gatun.engine.config.LogPriority;
import org.gatun.engine.config.RateLimiter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A log sink that rate-limits each message template. Clients, peers and the network can trigger most messages at will,
 * and could otherwise fill the disk or saturate a CPU. Debug and trace messages, which only an administrator can
 * enable, are not limited. Confined to the output's thread.
 */
final class RateLimitedSink implements LogOutput.Sink {
    static final int LINES = 100;
    private static final Logger LOG = LoggerFactory.getLogger("MAIN");
    private static final long INTERVAL_NS = 10_000_000_000L;
    /** The maximum number of templates tracked. The engine has fewer, but libraries may generate theirs dynamically. */
    private static final int TEMPLATES_MAX = 2000;

    private final String name;
    private final LogOutput.Sink sink;
    private final Map<String, RateLimiter> limiters = new HashMap<>();

    /**
     * Wraps a sink.
     *
     * @param name the output's name in log messages
     */
    RateLimitedSink(final String name, final LogOutput.Sink sink) {
        this.name = name;
        this.sink = sink;
    }

    @Override
    public void write(final LogLine line) throws IOException {
        if (line.priority().compareTo(LogPriority.DEBUG) >= 0) {
            sink.write(line);
            return;
        }
        if (limiters.size() == TEMPLATES_MAX) {
            limiters.clear();
        }
        final String template = String.valueOf(line.event().getMessage());
        final RateLimiter limit = limiters.computeIfAbsent(template, any -> new RateLimiter(LINES, INTERVAL_NS));
        if (limit.permits(System.nanoTime())) {
            final long suppressed = limit.takeSuppressed();
            if (suppressed > 0) {
                LOG.warn("Suppressed {} similar messages in {}: {}", suppressed, name, template);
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
