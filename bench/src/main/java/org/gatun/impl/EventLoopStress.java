package org.gatun.impl;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import org.gatun.GatunException;
import org.gatun.ipc.api.ClientEndpoint;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.ZZZ_Result;

/**
 * A jcstress test in which one thread polls an {@link EventLoop} while another closes it. The results are: the poll was
 * rejected, the port was used after it was closed, the port is closed in the end.
 */
@JCStressTest
@Outcome(id = "(true|false), false, true", expect = ACCEPTABLE, desc = "The last thread out closes the port.")
@Outcome(expect = FORBIDDEN, desc = "Use after close, or leak.")
@State
public class EventLoopStress {
    private final Port port = new Port();
    private final EventLoop loop = new EventLoop(new EngineAccess(port, 0), port, /* hasThread= */ false);

    @Actor
    public void poller(final ZZZ_Result result) {
        try {
            loop.poll(0);
        } catch (final GatunException e) {
            result.r1 = true;
        }
    }

    @Actor
    public void closer() {
        loop.close();
    }

    @Arbiter
    public void check(final ZZZ_Result result) {
        result.r2 = port.wasUsedAfterClose;
        result.r3 = port.isClosed;
    }

    /** Records its use and its closing. Adds no synchronisation of its own. */
    private static final class Port implements ClientEndpoint, EventPoller {
        private boolean isClosed;
        private boolean wasUsedAfterClose;

        /** Called by every poll that finds no events. */
        @Override
        public boolean isClosed() {
            wasUsedAfterClose |= isClosed;
            return false;
        }

        @Override
        public void watch(final int fd) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void await(final int timeoutMs) {
            wasUsedAfterClose |= isClosed;
        }

        @Override
        public void wakeup() {
            // No thread ever blocks in await.
        }

        @Override
        public void close() {
            isClosed = true;
        }
    }
}
