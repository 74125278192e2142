package org.gatun.engine.service.cpg;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class DeliveryLatencySamplerTest {
    private final DeliveryLatencySampler times = new DeliveryLatencySampler();

    private void send(final int messages) {
        for (int i = 0; i < messages; i++) {
            times.sent();
        }
    }

    /** Of 20 messages, the eighth is timed, and no other is sampled while it is in flight. */
    @Test
    void shouldTimeOneOfSeveralMessagesUntilItIsDelivered() {
        send(20);
        for (int i = 1; i < DeliveryLatencySampler.SAMPLE_INTERVAL; i++) {
            times.delivered();
        }
        assertEquals("sum:0", times.counts().toString().strip());
        times.delivered();
        assertTrue(times.counts().toString().matches("\\d+:1 sum:\\d+ *"), times.counts()::toString);
        for (int i = DeliveryLatencySampler.SAMPLE_INTERVAL; i < 20; i++) {
            times.delivered();
        }
        assertTrue(times.counts().toString().matches("\\d+:1 sum:\\d+ *"), times.counts()::toString);
    }
}
