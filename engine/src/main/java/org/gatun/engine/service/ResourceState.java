package org.gatun.engine.service;

import java.util.Locale;
import org.slf4j.Logger;

/**
 * The state machine of a monitored resource, which also validates its poll period. State changes and invalid periods
 * are logged. Not thread-safe.
 */
public final class ResourceState {
    /** The state of a resource. */
    public enum State {
        /** The resource is not being monitored. */
        STOPPED,
        /** The resource is monitored and healthy. */
        RUNNING,
        /** The resource is over its limit or no longer reports. */
        FAILED;

        /** Returns the name used in keys and in the log. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The cause of a state change. */
    public enum Event {
        /** One of the resource's keys changed. */
        CONFIG_CHANGED,
        /** A check of the resource failed. */
        FAILURE
    }

    private static final long PERIOD_MIN_MS = 500;
    private static final long PERIOD_MAX_MS = 120_000;

    private final Logger logger;
    private final String name;
    private State state = State.STOPPED;

    /** Creates a resource in the state {@link State#STOPPED}. */
    public ResourceState(final Logger logger, final String name) {
        this.logger = logger;
        this.name = name;
    }

    public State get() {
        return state;
    }

    /** Returns whether a {@code poll_period} is in the range 500..120000 ms, logging a warning if not. */
    public boolean isValidPeriod(final long ms) {
        if (ms >= PERIOD_MIN_MS && ms <= PERIOD_MAX_MS) {
            return true;
        }
        logger.warn(
                "Ignoring the poll_period of {} ms of resource {}: it must be 500 to 120000 ms",
                Long.toUnsignedString(ms),
                name);
        return false;
    }

    /**
     * Moves to the given state.
     *
     * @return whether the state changed
     */
    public boolean enter(final State next, final Event cause) {
        if (next == state) {
            return false;
        }
        final String event = cause.name().toLowerCase(Locale.ROOT);
        logger.info("Fsm:{} event \"{}\", state \"{}\" --> \"{}\"", name, event, state.label(), next.label());
        state = next;
        return true;
    }
}
