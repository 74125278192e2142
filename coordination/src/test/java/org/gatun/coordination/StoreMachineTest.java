package org.gatun.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import org.gatun.coordination.Reply.Status;
import org.gatun.coordination.Request.Op;
import org.junit.jupiter.api.Test;

class StoreMachineTest {
    private static final String SESSION = StoreSession.PREFIX + "1/2/3/4";

    private final StoreMachine machine = new StoreMachine(() -> {});

    private Reply apply(final long index, final long number, final Request request) {
        final byte[] command = Wire.encode(new Call(1, number, 1, request), Call::write);
        return Wire.decode(ByteBuffer.wrap(machine.apply(index, ByteBuffer.wrap(command))), Reply::read);
    }

    @Test
    void shouldNotRepeatAGrantFromBeforeARecovery() {
        final String key = StoreMachine.RESERVED + "lock/l" + DistributedLock.SEPARATOR + "1";
        final Request acquisition = new Request(Op.ENQUEUE, key, 0, SESSION, Wire.EMPTY);
        apply(10, 1, new Request(Op.PUT, SESSION, Request.ANY));
        assertEquals(11, apply(11, 2, acquisition).number());
        assertEquals(11, apply(12, 2, acquisition).number());
        machine.onRecovery(100);
        assertEquals(Status.SESSION_ENDED, apply(101, 2, acquisition).status());
    }
}
