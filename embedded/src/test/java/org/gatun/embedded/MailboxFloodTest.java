package org.gatun.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.DatagramSocket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.gatun.Gatun;
import org.gatun.Member;
import org.gatun.spi.Mailbox;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client sends to a server of its own node as fast as the engine lets it. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class MailboxFloodTest {
    /** More than the 256 MiB that the engine queues for one reader. */
    private static final int MESSAGES = 10_000;
    /** The sender's queue, the reader's queue, and what the engine adds to that, with a reserve. */
    private static final int MAX_IN_FLIGHT = 400;

    private static final class Reader implements Mailbox.Listener {
        final Semaphore permits = new Semaphore(0);
        final AtomicInteger received = new AtomicInteger();
        final AtomicInteger disconnects = new AtomicInteger();

        @Override
        public void onOpen(final Mailbox mailbox) {}

        @Override
        public void onMessage(final Member from, final ByteBuffer message) {
            permits.acquireUninterruptibly();
            received.incrementAndGet();
        }

        @Override
        public void onChange(final List<Member> joined, final List<Member> left) {}

        @Override
        public void onDisconnect() {
            disconnects.incrementAndGet();
        }

        @Override
        public void onClose() {}
    }

    private final byte[] message = new byte[Mailbox.MAX_MESSAGE_BYTES];
    private final Reader reader = new Reader();

    private GatunEngine engine;
    private Gatun gatun;
    private Mailbox.Provider provider;
    private Mailbox server;
    private Mailbox client;

    @BeforeEach
    void open() throws IOException {
        final int port;
        try (DatagramSocket socket = new DatagramSocket()) {
            port = socket.getLocalPort();
        }
        engine = GatunEngine.builder().node(1, "127.0.0.1").port(port).start();
        gatun = engine.connect();
        provider = (Mailbox.Provider) gatun;
        server = provider.openMailbox("mail", Mailbox.Role.SERVER, reader);
        client = provider.openMailbox("mail", Mailbox.Role.CLIENT, new Reader());
    }

    @AfterEach
    void close() {
        reader.permits.release(MESSAGES);
        gatun.close();
        engine.close();
    }

    /** The reader takes a message only when the sender is refused. */
    @Test
    void shouldMakeTheSenderWaitForASlowReader() {
        int sent = 0;
        while (sent < MESSAGES) {
            if (client.offer(server.self(), message)) {
                sent++;
            } else if (reader.permits.availablePermits() == 0) {
                reader.permits.release();
                LockSupport.parkNanos(50_000);
            }
            assertTrue(sent - reader.received.get() < MAX_IN_FLIGHT, "sent " + sent + ", received " + reader.received);
        }
        assertEquals(0, reader.disconnects.get());
    }

    @Test
    void shouldLetTheSenderReachAnotherServerWhileTheReaderHangs() {
        final Reader other = new Reader();
        other.permits.release();
        final Member second =
                provider.openMailbox("mail", Mailbox.Role.SERVER, other).self();
        for (int i = 0; i < 100; i++) {
            send(server.self());
        }

        send(second);

        while (other.received.get() == 0) {
            LockSupport.parkNanos(1_000_000);
        }
        assertEquals(0, reader.received.get());
    }

    private void send(final Member to) {
        while (!client.offer(to, message)) {
            LockSupport.parkNanos(1_000_000);
        }
    }
}
