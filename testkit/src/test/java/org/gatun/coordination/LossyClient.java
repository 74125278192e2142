package org.gatun.coordination;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.gatun.Gatun;
import org.gatun.Member;
import org.gatun.coordination.wire.Message;
import org.gatun.spi.Mailbox;

/** A client whose messages a test can observe and drop, while its engine and the servers keep running. */
final class LossyClient {
    final Store store;
    final AtomicLong receivedBytes = new AtomicLong();

    /** Applies to both directions. */
    volatile Predicate<Message> isDropped = _ -> false;
    /** The node that has sent the last frame. */
    volatile int serverNode;

    LossyClient(final StoreFixture fixture, final int node) {
        final Mailbox.Provider provider = (Mailbox.Provider) fixture.cluster.connect(node);
        store = fixture.open((Gatun) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Gatun.class, Mailbox.Provider.class},
                (_, _, arguments) -> provider.openMailbox(
                        (String) arguments[0], (Mailbox.Role) arguments[1], lossy((Mailbox.Listener) arguments[2]))));
    }

    private Mailbox.Listener lossy(final Mailbox.Listener listener) {
        return (Mailbox.Listener) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Mailbox.Listener.class},
                (_, method, arguments) -> switch (method.getName()) {
                    case "onOpen" -> invoke(method, listener, lossy((Mailbox) arguments[0]));
                    case "onMessage" ->
                        receive((Member) arguments[0], (ByteBuffer) arguments[1])
                                ? invoke(method, listener, arguments)
                                : null;
                    default -> invoke(method, listener, arguments);
                });
    }

    private boolean receive(final Member from, final ByteBuffer bytes) {
        receivedBytes.addAndGet(bytes.remaining());
        final Message message = Message.decode(bytes);
        if (message instanceof Message.Frame) {
            serverNode = from.nodeId();
        }
        return !isDropped.test(message);
    }

    private Mailbox lossy(final Mailbox mailbox) {
        return (Mailbox) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Mailbox.class},
                (_, method, arguments) -> method.getName().equals("offer")
                                && isDropped.test(Message.decode(ByteBuffer.wrap((byte[]) arguments[1])))
                        ? Boolean.TRUE
                        : invoke(method, mailbox, arguments));
    }

    /** Reads a key, and returns the node whose server has answered. */
    int findServer() {
        store.get("any");
        return serverNode;
    }

    private static Object invoke(final Method method, final Object target, final Object... arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (final InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
