package org.gatun.engine.runtime.stats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.nio.charset.StandardCharsets;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.service.MemberReport;
import org.gatun.engine.service.stats.StatisticsMap;
import org.gatun.ipc.api.CsError;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReportPublisherTest {
    private final ConfigMap config = new ConfigMap();
    private final StatisticsMap statistics = new StatisticsMap();
    private int wakeUps;
    private final ReportPublisher query =
            new ReportPublisher(MemberReport.JOURNAL, 1, statistics, () -> "local", () -> wakeUps++);
    private int requests;

    @BeforeEach
    void track() {
        query.track(config, () -> requests++);
    }

    @Test
    void shouldPublishRepliesOnlyForTenSecondsAfterAQuery() {
        receive(2, "unrequested");
        requestJournal(1);
        receive(3, "three");
        assertNull(published(2));
        assertEquals("three", published(3));
        query.doWork(System.nanoTime() + 11_000_000_000L);
        assertNull(published(3));
        assertEquals("local", published(1));
    }

    @Test
    void shouldKeepRepliesWhenARequestIsRepeatedButNotForANewQuery() {
        requestJournal(1);
        receive(2, "two");
        requestJournal(2);
        assertEquals("two", published(2));
        requestJournal(1);
        assertNull(published(2));
        assertEquals(3, requests);
    }

    @Test
    void shouldKeepAReportUntilItsSenderRepliesAgain() {
        requestJournal(1);
        query.onReport(2, new byte[] {'a'}, 60_000_000_000L);
        query.doWork(System.nanoTime() + 11_000_000_000L);
        requestJournal(1);
        assertEquals("a", published(2));
        query.doWork(System.nanoTime() + 61_000_000_000L);
        assertNull(published(2));
    }

    @Test
    void shouldReplaceBytesThatAreNotPrintableAscii() {
        requestJournal(1);
        receive(2, "a\u00ff\u0000b");
        assertEquals("a??b", published(2));
    }

    @Test
    void shouldWakeTheEventLoopOnlyForARequestedReply() {
        receive(2, "unrequested");
        assertEquals(0, wakeUps);
        requestJournal(1);
        receive(2, "two");
        assertEquals(1, wakeUps);
    }

    private void requestJournal(final int attempt) {
        assertEquals(CsError.OK, config.setByClient(MemberReport.JOURNAL.requestKey(), ConfigValue.ofU8(attempt)));
        assertNull(config.get(MemberReport.JOURNAL.requestKey()));
    }

    private void receive(final int nodeId, final String history) {
        query.onReport(nodeId, history.getBytes(StandardCharsets.ISO_8859_1), 0);
        query.doWork(System.nanoTime());
    }

    private String published(final int nodeId) {
        final ConfigValue value = statistics.get(MemberReport.JOURNAL.key(nodeId));
        return value == null ? null : value.asString();
    }
}
