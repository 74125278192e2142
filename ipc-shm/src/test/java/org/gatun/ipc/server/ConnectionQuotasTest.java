package org.gatun.ipc.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.gatun.ipc.transport.IpcTransportType;
import org.junit.jupiter.api.Test;

final class ConnectionQuotasTest {
    private static final int SIZE = 1 << 20;
    private static final int ROOT = 0;
    private static final int DESCRIPTORS = 800;

    private long freeBytes = 1L << 40;
    private final ConnectionQuotas quotas = new ConnectionQuotas(DESCRIPTORS, () -> 1L << 40, () -> freeBytes);

    private int connectAll(final int uid) {
        int count = 0;
        while (count < DESCRIPTORS && quotas.rejectionReason(uid, IpcTransportType.SHM, SIZE) == null) {
            quotas.acquire(uid, IpcTransportType.SHM, SIZE);
            freeBytes -= IpcTransportType.SHM.sharedMemory(SIZE);
            count++;
        }
        return count;
    }

    @Test
    void shouldLimitUserToHalfOfAvailableDescriptors() {
        assertEquals(300, connectAll(1000));
        assertEquals(150, connectAll(1001));
        assertEquals(75, connectAll(1002));
        quotas.release(1000, IpcTransportType.SHM, SIZE);
        assertTrue(connectAll(1003) > 0);
    }

    @Test
    void shouldReserveDescriptorsForRoot() {
        for (int uid = 1; uid < 1000; uid++) {
            connectAll(uid);
        }
        assertTrue(quotas.hasFreeDescriptor(DESCRIPTORS / 4 - 1));
        assertNull(quotas.rejectionReason(ROOT, IpcTransportType.SHM, SIZE));
    }

    /** The reserve holds regardless of how much other programs use. */
    @Test
    void shouldReserveSharedMemoryForRoot() {
        freeBytes = (10 + 32) * IpcTransportType.SHM.sharedMemory(SIZE);
        assertEquals(10, connectAll(1000));
        assertNull(quotas.rejectionReason(1001, IpcTransportType.SOCKET, SIZE));
        assertNotNull(quotas.rejectionReason(1001, IpcTransportType.SHM, SIZE));
        assertNull(quotas.rejectionReason(ROOT, IpcTransportType.SHM, SIZE));
    }

    @Test
    void shouldTreatZeroSizeAsUnlimited() {
        assertNull(
                new ConnectionQuotas(DESCRIPTORS, () -> 0, () -> 0).rejectionReason(1000, IpcTransportType.SHM, SIZE));
    }

    /** Pacemaker's daemons all run as the same user. */
    @Test
    void shouldAllowOneUserHalfOfSmallSharedMemory() {
        final long container = 64L << 20;
        final long connection = IpcTransportType.SHM.sharedMemory(SIZE);
        final long[] free = {container};
        final ConnectionQuotas smallShm = new ConnectionQuotas(DESCRIPTORS, () -> container, () -> free[0]);
        int count = 0;
        while (smallShm.rejectionReason(1000, IpcTransportType.SHM, SIZE) == null) {
            smallShm.acquire(1000, IpcTransportType.SHM, SIZE);
            free[0] -= connection;
            count++;
        }
        assertEquals(container / 2 / connection, count);
    }

    @Test
    void shouldRestoreQuotaAfterDisconnect() {
        quotas.acquire(1000, IpcTransportType.SOCKET, SIZE);
        quotas.release(1000, IpcTransportType.SOCKET, SIZE);
        assertEquals(300, connectAll(1000));
    }
}
