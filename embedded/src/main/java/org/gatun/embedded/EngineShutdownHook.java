package org.gatun.embedded;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.gatun.engine.runtime.EmbeddedEngine;
import org.gatun.ipc.api.ClientEndpoint;
import org.gatun.spi.OpenMailboxes;

/**
 * Closes the engines that are still open when the JVM shuts down, after the stores that use them. One hook serves them all, because a
 * store may need the servers of several. It is registered only while an engine runs, so that it keeps no class loader alive. Thread-safe.
 */
final class EngineShutdownHook {
    private static final Set<EmbeddedEngine> ENGINES = ConcurrentHashMap.newKeySet();
    private static final Thread HOOK = Thread.ofPlatform()
            .name("gatun-shutdown-hook")
            .inheritInheritableThreadLocals(false)
            .unstarted(EngineShutdownHook::run);

    private EngineShutdownHook() {}

    /** Makes the JVM's shutdown close an engine, unless that has terminated before. */
    @SuppressWarnings("FutureReturnValueIgnored") // The dependent action does not throw.
    static void register(final EmbeddedEngine engine) {
        update(() -> ENGINES.add(engine));
        engine.terminated().whenComplete((result, failure) -> update(() -> ENGINES.remove(engine)));
    }

    private static synchronized void update(final Runnable change) {
        final boolean wasEmpty = ENGINES.isEmpty();
        change.run();
        try {
            if (wasEmpty) {
                Runtime.getRuntime().addShutdownHook(HOOK);
            } else if (ENGINES.isEmpty()) {
                Runtime.getRuntime().removeShutdownHook(HOOK);
            }
        } catch (final IllegalStateException e) {
            // The shutdown has begun.
        }
    }

    private static void run() {
        final List<EmbeddedEngine> engines = List.copyOf(ENGINES);
        try {
            OpenMailboxes.shutDown(engines.stream()
                    .<ClientEndpoint>map(engine -> engine.endpoint())
                    .toList());
        } catch (final InterruptedException e) {
            // Only the application can have done that, so it does not want to wait.
        } finally {
            engines.forEach(EmbeddedEngine::close);
        }
    }
}
