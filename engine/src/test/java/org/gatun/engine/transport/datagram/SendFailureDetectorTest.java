package org.gatun.engine.transport.datagram;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import org.gatun.natives.abi.LinuxAbi;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SendFailureDetectorTest {
    private static final long MS = 1_000_000;

    private long nowNs;
    private final SendFailureDetector detector = new SendFailureDetector(() -> nowNs);
    private final SocketEndpoint first = SocketEndpoint.of(InetAddress.ofLiteral("10.0.0.1"), 5405, 0);
    private final SocketEndpoint second = SocketEndpoint.of(InetAddress.ofLiteral("10.0.0.2"), 5405, 0);

    private void refuse(final SocketEndpoint to, final int errno, final int times, final long intervalMs) {
        for (int i = 0; i < times; i++) {
            nowNs += intervalMs * MS;
            detector.onResult(to, -errno);
        }
    }

    @ParameterizedTest
    @CsvSource({"105, transmit queue", "11, transmit queue", "1, firewall", "101, routes", "22, routes"})
    void shouldNameTheCauseAfterTwoSecondsAndForThirty(final int errno, final String cause) {
        refuse(first, errno, 2000, 1);
        assertEquals("", detector.describe());
        detector.onResult(second, 1);
        refuse(first, errno, 1, 1);
        nowNs += 29_999 * MS;
        assertTrue(
                detector.describe().matches("10.0.0.1: send: .*errno=" + errno + ".*" + cause + ".*"),
                detector.describe());
        nowNs += MS;
        assertEquals("", detector.describe());
    }

    @Test
    void shouldForgetARepairedFailureAfterFiveSeconds() {
        refuse(first, LinuxAbi.EPERM, 3, 1000);
        detector.onResult(first, 1);
        nowNs += 4999 * MS;
        assertTrue(detector.describe().contains("firewall"));
        nowNs += MS;
        assertEquals("", detector.describe());
    }

    @Test
    void shouldIgnoreAQueueThatIsOftenFullForAShortTime() {
        for (int i = 0; i < 10; i++) {
            refuse(first, LinuxAbi.ENOBUFS, 1900, 1);
            detector.onResult(first, 1);
        }
        assertEquals("", detector.describe());
    }

    @Test
    void shouldIgnoreTwoDistantRefusalsAndDatagramsThatAreTooLong() {
        refuse(first, LinuxAbi.ENOBUFS, 2, 20_000);
        refuse(second, LinuxAbi.EMSGSIZE, 10, 1000);
        assertEquals("", detector.describe());
    }
}
