package org.gatun.ipc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class ClientSharesTest {
    private static final int SIZE = 1 << 20;
    private static final int ROOT = 0;
    private static final int DESCRIPTORS = 800;

    private long freeBytes = 1L << 40;
    private final ClientShares shares = new ClientShares(DESCRIPTORS, () -> 1L << 40, () -> freeBytes);

    private int connectAll(final int uid) {
        int count = 0;
        while (count < DESCRIPTORS && shares.refusal(uid, Transport.SHM, SIZE) == null) {
            shares.take(uid, Transport.SHM, SIZE);
            freeBytes -= Transport.SHM.sharedMemory(SIZE);
            count++;
        }
        return count;
    }

    @Test
    void shouldLeaveAsMuchForOthersAsAUserHas() {
        assertEquals(300, connectAll(1000));
        assertEquals(150, connectAll(1001));
        assertEquals(75, connectAll(1002));
        shares.giveBack(1000, Transport.SHM, SIZE);
        assertTrue(connectAll(1003) > 0);
    }

    @Test
    void shouldAlwaysLeaveSomeForRoot() {
        for (int uid = 1; uid < 1000; uid++) {
            connectAll(uid);
        }
        assertTrue(shares.hasRoom(DESCRIPTORS / 4 - 1));
        assertNull(shares.refusal(ROOT, Transport.SHM, SIZE));
    }

    /** The reserve holds regardless of how much other programs use. */
    @Test
    void shouldLeaveRoomForConnectionsOfRootInSharedMemory() {
        freeBytes = (10 + 32) * Transport.SHM.sharedMemory(SIZE);
        assertEquals(10, connectAll(1000));
        assertNull(shares.refusal(1001, Transport.SOCKET, SIZE));
        assertNotNull(shares.refusal(1001, Transport.SHM, SIZE));
        assertNull(shares.refusal(ROOT, Transport.SHM, SIZE));
    }

    @Test
    void shouldTakeNoSizeForNoLimit() {
        assertNull(new ClientShares(DESCRIPTORS, () -> 0, () -> 0).refusal(1000, Transport.SHM, SIZE));
    }

    /** Pacemaker's daemons all run as the same user. */
    @Test
    void shouldGiveOneUserHalfOfALittleSharedMemory() {
        final long container = 64L << 20;
        final long connection = Transport.SHM.sharedMemory(SIZE);
        final long[] free = {container};
        final ClientShares little = new ClientShares(DESCRIPTORS, () -> container, () -> free[0]);
        int count = 0;
        while (little.refusal(1000, Transport.SHM, SIZE) == null) {
            little.take(1000, Transport.SHM, SIZE);
            free[0] -= connection;
            count++;
        }
        assertEquals(container / 2 / connection, count);
    }

    @Test
    void shouldForgetUsersThatHaveGone() {
        shares.take(1000, Transport.SOCKET, SIZE);
        shares.giveBack(1000, Transport.SOCKET, SIZE);
        assertEquals(300, connectAll(1000));
    }
}
