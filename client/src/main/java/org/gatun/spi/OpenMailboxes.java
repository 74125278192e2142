package org.gatun.spi;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The mailboxes of this process, so that an embedded engine can let them finish before it stops with the JVM. Thread-safe. */
public final class OpenMailboxes {
    private static final Map<Mailbox, Mailbox.Listener> OPEN = new ConcurrentHashMap<>();

    private OpenMailboxes() {}

    /** Registers a mailbox that has been opened. */
    public static void add(final Mailbox mailbox, final Mailbox.Listener listener) {
        OPEN.put(mailbox, listener);
    }

    /** Forgets a mailbox that has ended. */
    public static void remove(final Mailbox mailbox) {
        OPEN.remove(mailbox);
    }

    /** Calls {@link Mailbox.Listener#onShutdown} of all at once, and then closes them. Blocks until they have returned. */
    public static void shutDownAll() throws InterruptedException {
        final List<Mailbox.Listener> listeners = List.copyOf(OPEN.values());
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
