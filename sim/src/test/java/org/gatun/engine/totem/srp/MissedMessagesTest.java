package org.gatun.engine.totem.srp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import java.util.List;
import java.util.Random;
import org.gatun.engine.service.HealthReport;
import org.gatun.engine.totem.srp.stats.MissedMessages;
import org.gatun.engine.totem.srp.wire.TotemHeader;
import org.gatun.sim.cluster.RingSettings;
import org.gatun.sim.cluster.ScriptedRing;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class MissedMessagesTest {
    private static final List<String> NONE = List.of("", "", "");

    @AutoClose
    private final ScriptedRing cluster = new ScriptedRing(3, RingSettings.ofThreeNodes());

    private final Random random = new Random(1);

    /** Lets all nodes send for a period, with loss from node 2 to node 3, and returns the report of each. */
    private List<String> period(final int lossPercent) {
        cluster.loss = hop -> hop.from() == 2
                && hop.to().id == 3
                && hop.type() == TotemHeader.MCAST
                && random.nextInt(100) < lossPercent;
        for (long ms = 0; ms < MissedMessages.PERIOD_NS / ScriptedRing.MS; ms += 50) {
            cluster.nodes.forEach(node -> node.send(0));
            cluster.run(50);
        }
        return cluster.nodes.stream()
                .map(node -> node.textStatistic(HealthReport.MISSED))
                .toList();
    }

    @Test
    void shouldNameTheSenderOnTheReceiverOnlyWhileTheLossLasts() {
        cluster.form(1, 2, 3);
        assertEquals(NONE, period(0));
        assertEquals(NONE, period(15));
        assertEquals(NONE, period(15));
        // The engines' periods end at other times than these.
        period(15);
        assertLinesMatch(List.of("", "", "2:\\d+"), period(15));
        period(0);
        assertEquals(NONE, period(0));
    }
}
