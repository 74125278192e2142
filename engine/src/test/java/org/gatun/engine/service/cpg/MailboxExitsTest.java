package org.gatun.engine.service.cpg;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Arrays;
import java.util.List;
import org.gatun.engine.service.TestNode;
import org.gatun.engine.service.TestRing;
import org.gatun.engine.totem.ExitNotice;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.MailboxMessages;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class MailboxExitsTest {
    private final TestRing ring = new TestRing();
    private final CpgService firstService = new CpgService();
    private final TestNode one = new TestNode(ring, 1, firstService);
    private final TestNode two = new TestNode(ring, 2, new CpgService(notice(2)));
    private CpgClient observer;
    private CpgClient client;
    private long nowNs;

    private static ExitNotice notice(final int seed) {
        final byte[] secret = new byte[ExitNotice.SECRET_LENGTH];
        Arrays.fill(secret, (byte) seed);
        return new ExitNotice(secret);
    }

    @BeforeEach
    void joinGroup() {
        ring.install(1, 2);
        ring.run();
        observer = new CpgClient(one, 100);
        observer.joinAsMailbox("g");
        client = new CpgClient(two, 200);
    }

    /** Lets time pass, and returns the exits that the observer has been told of. */
    private List<String> exitsWithin(final int milliseconds) {
        for (int i = 0; i < milliseconds; i++) {
            nowNs += 1_000_000;
            one.doWork(nowNs);
            two.doWork(nowNs);
            ring.run();
        }
        return observer.events().stream()
                .filter(event -> event.startsWith("exit"))
                .toList();
    }

    @Test
    void shouldReportOnlyOnceKernelConfirmsExit() {
        final long incarnation = client.joinAsMailbox("g");
        client.disconnect();
        assertEquals(List.of(), exitsWithin(20));

        client.connection().exit();

        assertEquals(List.of("exit " + incarnation), exitsWithin(20));
    }

    @Test
    void shouldStopAskingForProcessThatLivesOn() {
        client.joinAsMailbox("g");
        client.disconnect();

        assertEquals(List.of(), exitsWithin(2 * two.tokenTimeoutMs()));
        assertEquals(Long.MAX_VALUE, two.manager().timers().nextDeadlineNs());
    }

    @Test
    void shouldRefuseAnImpostorAndIgnoreItsExit() {
        final long victim = new CpgClient(one, 101).joinAsMailbox("g");
        final CpgClient impostor = new CpgClient(two, MailboxMessages.pid(victim));
        assertEquals(CsError.INVALID_PARAM, impostor.joinAs("g", victim));

        impostor.connection().exit();
        impostor.disconnect();

        assertEquals(List.of(), exitsWithin(20));
    }

    @Test
    void shouldApplyExitNoticeOnlyToMailboxesInThatProcess() {
        client.connection().moveIntoEngine();
        final long inside = client.joinAsMailbox("g");
        new CpgClient(two, 201).joinAsMailbox("g");
        ring.run();
        // The announcement must survive a partition.
        ring.install(1);
        ring.install(2);
        ring.run();
        ring.install(1, 2);
        assertEquals(List.of(), exitsWithin(20));

        firstService.onExitNotice(notice(3).commitment());
        assertEquals(List.of(), exitsWithin(20));

        firstService.onExitNotice(notice(2).commitment());
        ring.install(1);
        assertEquals(List.of("exit " + inside), exitsWithin(20));
    }

    @Test
    void shouldDeliverLocalMessageWithoutRing() {
        final CpgClient sender = new CpgClient(two, 201);
        final long from = sender.joinAsMailbox("g");
        final long to = client.joinAsMailbox("g");
        ring.run();
        client.events();

        sender.sendToMailbox(2, to, "call");

        assertEquals(List.of("mail " + from + " call"), client.events());
    }
}
