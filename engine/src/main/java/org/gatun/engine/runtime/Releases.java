package org.gatun.engine.runtime;

import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What an engine has taken, from the time when it is made, and gives back at its end or when it cannot start. One
 * thread at a time.
 */
final class Releases implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("MAIN");

    private final ArrayDeque<Runnable> releases = new ArrayDeque<>();

    /** Keeps in mind how to give it back, and returns it. */
    <T> T add(final T thing, final Consumer<? super T> release) {
        releases.push(() -> release.accept(thing));
        return thing;
    }

    /** Gives all back, the last first. */
    @Override
    public void close() {
        while (!releases.isEmpty()) {
            try {
                releases.pop().run();
            } catch (final RuntimeException | Error e) {
                // The others are given back all the same.
                LOG.error("Failed to close an engine resource", e);
            }
        }
    }
}
