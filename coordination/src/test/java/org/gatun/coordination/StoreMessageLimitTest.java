package org.gatun.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.gatun.Gatun;
import org.gatun.GatunException;
import org.gatun.Group;
import org.gatun.GroupListener;
import org.gatun.ipc.api.CsError;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Limits the length of the store's messages, as socket IPC does if the kernel's socket buffers are small. */
class StoreMessageLimitTest extends StoreFixture {
    private static final int LIMIT = 4096;

    @Test
    void shouldFailOnlyTheCallWhoseRequestOrReplyIsTooLong() throws InterruptedException {
        final Store host = track(Store.open(limited(cluster.connect(1)), "test"));
        final Store other = track(Store.open(limited(cluster.connect(1)), "test"));
        open(2);
        open(3);
        host.put("long", new byte[LIMIT]);
        final LockGrant held = other.lock("l").tryAcquire(TIMEOUT).orElseThrow();
        assertTooLong(() -> other.put("refused", new byte[LIMIT]));
        assertTooLong(() -> other.get("long"));
        other.put("short", bytes("x"));
        assertEquals(Optional.empty(), other.get("refused"));
        assertEquals("x", text(host.get("short").orElseThrow()));
        assertTrue(held.isHeld());
    }

    private static void assertTooLong(final Executable call) {
        final GatunException failure = assertThrows(GatunException.class, call);
        assertTrue(failure.toString().contains("the message is too long"), failure::toString);
    }

    private static Gatun limited(final Gatun gatun) {
        return intercept(Gatun.class, gatun, (method, arguments) -> {
            if (method.equals("join")) {
                arguments[1] = limited((GroupListener) arguments[1]);
            }
        });
    }

    private static GroupListener limited(final GroupListener listener) {
        return intercept(GroupListener.class, listener, (method, arguments) -> {
            if (method.equals("onJoin")) {
                arguments[0] = limited((Group) arguments[0]);
            }
        });
    }

    private static Group limited(final Group group) {
        return intercept(Group.class, group, (method, arguments) -> {
            if (method.equals("send") && ((byte[]) arguments[0]).length > LIMIT) {
                throw new GatunException("the message is too long", CsError.TOO_BIG);
            }
        });
    }

    /** Returns a proxy that passes each call's method name and arguments to an action, and then calls the target. */
    private static <T> T intercept(final Class<T> type, final T target, final BiConsumer<String, Object[]> action) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (_, method, arguments) -> {
                    action.accept(method.getName(), arguments);
                    try {
                        return method.invoke(target, arguments);
                    } catch (final InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }
}
