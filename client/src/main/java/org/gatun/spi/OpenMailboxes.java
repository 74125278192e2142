package org.gatun.spi;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.gatun.ipc.api.ClientEndpoint;

/** The mailboxes of this process, so that an embedded engine can let them finish before it stops with the JVM. Thread-safe. */
public final class OpenMailboxes {
    private record Owner(ClientEndpoint engine, Mailbox.Listener listener) {}

    private static final Map<Mailbox, Owner> OPEN = new ConcurrentHashMap<>();

    private OpenMailboxes() {}

    /** Registers a mailbox that has been opened. */
    public static void add(final Mailbox mailbox, final ClientEndpoint engine, final Mailbox.Listener listener) {
        OPEN.put(mailbox, new Owner(engine, listener));
    }

    /** Forgets a mailbox that has ended. */
    public static void remove(final Mailbox mailbox) {
        OPEN.remove(mailbox);
    }

    /** Calls {@link Mailbox.Listener#onShutdown} of all mailboxes of these engines at once, and then closes them. Blocks until they have returned. */
    public static void shutDown(final List<ClientEndpoint> engines) throws InterruptedException {
        final List<Mailbox.Listener> listeners = OPEN.values().stream()
                .filter(owner -> engines.contains(owner.engine))
                .map(Owner::listener)
                .toList();
        final List<Thread> threads = listeners.stream()
                .map(listener ->
                        Thread.ofPlatform().name("gatun-shutdown").daemon().start(listener::onShutdown))
                .toList();
        for (final Thread thread : threads) {
            thread.join();
        }
        listeners.forEach(Mailbox.Listener::onClose);
    }
}
