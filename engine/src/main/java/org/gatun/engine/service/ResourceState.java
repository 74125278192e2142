package org.gatun.engine.service;

import org.slf4j.Logger;

/**
 * The state machine of a monitored resource, which also validates its poll period. State changes and invalid periods
 * are logged. Not thread-safe.
 */
public final class ResourceState {
    /** The state of a resource. */
    public enum State {
        /** Not monitored. */
        STOPPED("stopped"),
        /** Monitored and healthy. */
        RUNNING("running"),
        /** Over its limit or no longer reporting. */
        FAILED("failed");

        private final String word;

        State(final String word) {
            this.word = word;
        }

        /** Returns the name used in keys and in the log. */
        public String word() {
            return word;
        }
    }

    /** The cause of a state change. */
    public enum Event {
        /** One of the resource's keys changed. */
        CONFIG_CHANGED("config_changed"),
        /** A check of the resource failed. */
        FAILURE("failure");

        private final String word;

        Event(final String word) {
            this.word = word;
        }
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
    public boolean isPeriod(final long ms) {
        if (ms >= PERIOD_MIN_MS && ms <= PERIOD_MAX_MS) {
            return true;
        }
        logger.warn("Could NOT use poll_period:{} ms for resource {}", Long.toUnsignedString(ms), name);
        return false;
    }

    /**
     * Moves to the given state.
     *
     * @return whether the state changed
     */
    public boolean enter(final State next, final Event why) {
        if (next == state) {
            return false;
        }
        logger.info("Fsm:{} event \"{}\", state \"{}\" --> \"{}\"", name, why.word, state.word, next.word);
        state = next;
        return true;
    }
}
