package org.gatun.test.engines;

import java.util.List;
import java.util.function.Supplier;

/** A process running {@code quorumwriter.c}, which documents its reports. */
public final class QuorumWriterProcess extends ClientProgram {
    /**
     * Starts a writer on an engine that accepts clients. It runs at real-time priority, because a client that falls
     * behind cannot tell in which order its two connections received their events.
     */
    public QuorumWriterProcess(final EngineUnderTest engine, final int perSecond, final Supplier<String> diagnosis) {
        super(
                engine,
                List.of(
                        "chrt",
                        "--rr",
                        "1",
                        CPrograms.quorumWriter().toString(),
                        Integer.toString(engine.nodeId()),
                        Integer.toString(perSecond)),
                diagnosis);
    }

    @Override
    public String toString() {
        return "writer on " + engine();
    }
}
