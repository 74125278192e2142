package org.gatun.engine.service.cpg;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.util.List;
import org.gatun.engine.service.MessageWriter;
import org.gatun.engine.service.TestSession;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.CpgMessages;
import org.junit.jupiter.api.Test;

final class CpgEventGateTest {
    private final CpgEventGate gate = new CpgEventGate();
    private final TestSession prompt = new TestSession(1);
    private final TestSession late = new TestSession(2);
    private final List<CpgConnection> connections =
            List.of(new CpgConnection(prompt, 1, null), new CpgConnection(late, 2, null));

    private void sendToBoth(final int value, final int length) {
        final MessageWriter head = new MessageWriter().begin(CpgMessages.DELIVER_DATA);
        head.putHeader(CpgMessages.DELIVER_EVENT, head.length() + length, CsError.OK);
        final MemorySegment body = MemorySegment.ofArray(new byte[length]).fill((byte) value);
        connections.forEach(connection -> gate.send(connection, head, body, 0, length));
    }

    @Test
    void shouldHoldOnlyTheClientsThatAreNotReleased() {
        connections.forEach(gate::hold);
        sendToBoth(1, 8);
        gate.open(connection -> connection.session == prompt);
        sendToBoth(2, 8);
        assertEquals(2, prompt.takeEvents().size());
        assertEquals(0, late.takeEvents().size());
        gate.open(_ -> true);
        assertEquals(0, prompt.takeEvents().size());
        assertEquals(2, late.takeEvents().size());
    }

    @Test
    void shouldCountASharedEventOnceUntilAllClientsAreReleased() {
        connections.forEach(gate::hold);
        for (int mebibytes = 0; mebibytes < 32; mebibytes++) {
            assertFalse(gate.isFull());
            sendToBoth(mebibytes, 1 << 20);
        }
        assertTrue(gate.isFull());
        connections.forEach(gate::discard);
        gate.open(_ -> true);
        assertFalse(gate.isFull());
    }
}
