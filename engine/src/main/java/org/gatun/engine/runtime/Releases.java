package org.gatun.engine.runtime;

import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Collects the resources that an engine acquires, and closes them when it stops or fails to start. Not thread-safe. */
final class Releases implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("MAIN");

    private final ArrayDeque<Runnable> releases = new ArrayDeque<>();

    /** Registers a resource with its close action and returns the resource. */
    <T> T add(final T thing, final Consumer<? super T> release) {
        releases.push(() -> release.accept(thing));
        return thing;
    }

    /** Closes all resources in reverse order of registration. */
    @Override
    public void close() {
        while (!releases.isEmpty()) {
            try {
                releases.pop().run();
            } catch (final RuntimeException | Error e) {
                // Continue with the remaining resources.
                LOG.error("Failed to close an engine resource", e);
            }
        }
    }
}
