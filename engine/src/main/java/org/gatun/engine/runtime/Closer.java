package org.gatun.engine.runtime;

import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.gatun.engine.log.Loggers;
import org.slf4j.Logger;

/** Collects the resources that an engine acquires, and closes them when it stops or fails to start. Not thread-safe. */
public final class Closer implements AutoCloseable {
    private static final Logger LOG = Loggers.get("MAIN");

    private final ArrayDeque<Runnable> actions = new ArrayDeque<>();

    /** Registers a resource with its close action and returns the resource. */
    public <T> T add(final T resource, final Consumer<? super T> release) {
        actions.push(() -> release.accept(resource));
        return resource;
    }

    /** Closes all resources in reverse order of registration. */
    @Override
    public void close() {
        while (!actions.isEmpty()) {
            try {
                actions.pop().run();
            } catch (final RuntimeException | Error e) {
                // Continue with the remaining resources.
                LOG.error("Failed to close an engine resource", e);
            }
        }
    }
}
