package org.gatun.impl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.List;
import org.gatun.Gatun;
import org.gatun.GatunException;
import org.gatun.Group;
import org.gatun.Member;
import org.gatun.View;
import org.gatun.ipc.api.CsError;
import org.gatun.spi.DatagramGroup;
import org.gatun.spi.DatagramListener;
import org.junit.jupiter.api.Test;

/** Tests groups that are joined with a {@link DatagramListener}. */
class DatagramTest extends DefaultGatunTestBase {
    private final RecordingListener one = new RecordingListener();
    private final RecordingListener two = new RecordingListener();

    private record Listener(RecordingListener recorded) implements DatagramListener {
        @Override
        public void onMessage(final Member from, final ByteBuffer message) {
            recorded.onMessage(from, message);
        }

        @Override
        public void onView(final View view) {
            recorded.onView(view);
        }

        @Override
        public void onQuorum(final View view) {
            recorded.onQuorum(view);
        }

        @Override
        public void onDatagram(final Member from, final ByteBuffer datagram) {
            recorded.all.add("datagram " + from.nodeId() + ": " + UTF_8.decode(datagram));
        }

        @Override
        public void onRingEnd() {
            recorded.all.add("end");
        }
    }

    @Test
    void shouldSendRemainingBytesOfDatagram() {
        try (Gatun gatun1 = polled(engine1);
                Gatun gatun2 = polled(engine2)) {
            final DatagramGroup group = (DatagramGroup) gatun1.join("g", new Listener(one));
            gatun2.join("g", new Listener(two));
            final ByteBuffer bytes = ByteBuffer.wrap("-a-".getBytes(UTF_8), 1, 1);
            assertTrue(group.offerDatagram(2, bytes));
            assertEquals(1, bytes.remaining());
            pollAll(gatun2);
            assertEquals(List.of("[1, 2] +[2] -[]", "datagram 1: a"), two.take());

            final ByteBuffer tooLong = ByteBuffer.allocate(DatagramGroup.MAX_DATAGRAM_BYTES + 1);
            assertThrows(IllegalArgumentException.class, () -> group.offerDatagram(2, tooLong));
            cluster.failWith(CsError.TRY_AGAIN);
            assertFalse(group.offerDatagram(2, bytes));
            group.close();
            assertEquals(CsError.BAD_HANDLE, error(() -> group.offerDatagram(2, bytes)));
        }
    }

    @Test
    void shouldReportOnlyOneViewAfterRingEnd() {
        try (Gatun gatun1 = polled(engine1);
                Gatun gatun2 = polled(engine2)) {
            final Group group = gatun1.join("g", new Listener(one));
            one.take();
            engine1.form();
            pollAll(gatun1);
            assertEquals(List.of("end", "[1] +[] -[]"), one.take());

            group.send("regular");
            engine1.endRing();
            group.send("transitional");
            gatun2.join("g", two);
            engine1.loseQuorum();
            pollAll(gatun1);
            assertEquals(List.of("1: regular", "end"), one.take());
            engine1.form();
            group.send("next");
            pollAll(gatun1);
            assertEquals(List.of("[1, 2] +[2] -[]", "1: next"), one.take());
        }
    }

    @Test
    void shouldFailJoinAndReconnectionOnCorosync() {
        try (Gatun gatun = polled(engine1)) {
            final Group group = gatun.join("g", new Listener(one));
            engine1.stop();
            engine1.actAsCorosync(/* enabled= */ true);
            engine1.start();
            assertEquals(CsError.NOT_SUPPORTED, error(group::awaitClosed));

            final GatunException e = assertThrows(GatunException.class, () -> gatun.join("g", new Listener(one)));
            assertEquals(CsError.NOT_SUPPORTED, e.error());
            assertTrue(e.getMessage().contains("needs a Gatun engine on this node"), e.getMessage());
        }
    }
}
