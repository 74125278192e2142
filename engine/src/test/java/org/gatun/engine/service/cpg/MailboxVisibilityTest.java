package org.gatun.engine.service.cpg;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.gatun.engine.service.Service;
import org.gatun.engine.service.ServiceContext;
import org.gatun.engine.service.SyncService;
import org.gatun.engine.service.TestNode;
import org.gatun.engine.service.TestRing;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.RequestHeader;
import org.junit.jupiter.api.Test;

/** C corosync overruns an array if more than 128 members of a group join at once, so it must know of no mailbox. */
final class MailboxVisibilityTest {
    private static final int MAILBOXES = 200;

    private final TestRing ring = new TestRing();
    private final TestNode one = new TestNode(ring, 1, new CpgService());
    private final TestNode two = new TestNode(ring, 2, new CpgService());
    private final List<String> seenByC = new ArrayList<>();

    /** Records what C corosync would act on: all messages but the down lists, and of a join list the declared entries. */
    private final class CNode extends Service {
        CNode() {
            super(CpgService.ID, "cpg", "cpg", "cpg");
        }

        @Override
        public void start(final ServiceContext context) {
            context.onSynchronisation(new SyncService() {});
            for (int id = 0; id <= CpgExecMessages.PARTIAL_MULTICAST; id++) {
                final int function = id;
                context.onMessage(function, 0, (message, _) -> {
                    if (function == CpgExecMessages.JOIN_LIST) {
                        final int size = message.getInt(RequestHeader.SIZE);
                        for (int at = CpgExecMessages.ENTRIES; at < size; at += CpgExecMessages.ENTRY_LENGTH) {
                            seenByC.add("listed " + message.getInt(at));
                        }
                    } else if (function != CpgExecMessages.DOWN_LIST) {
                        seenByC.add("function " + function);
                    }
                });
            }
        }
    }

    private void install(final int... members) {
        ring.install(members);
        ring.run();
    }

    @Test
    void shouldShowACNodeOnlyTheOrdinaryMembers() {
        new TestNode(ring, 3, new CNode());
        install(1, 2);
        assertEquals(CsError.OK, new CpgClient(one, Integer.MAX_VALUE).join("g"));
        for (int i = 0; i < MAILBOXES; i++) {
            new CpgClient(i % 2 == 0 ? one : two, 100 + i).joinAsMailbox("g");
        }
        ring.run();
        install(1, 2, 3);

        final CpgClient leaves = new CpgClient(one, 1);
        final CpgClient exits = new CpgClient(two, 2);
        leaves.joinAsMailbox("g");
        leaves.sendToMailbox(2, exits.joinAsMailbox("g"), "call");
        ring.run();
        assertEquals(CsError.OK, leaves.leave("g"));
        exits.connection().exit();
        exits.disconnect();
        two.doWork(0);
        ring.run();

        assertEquals(List.of("listed " + Integer.MAX_VALUE), seenByC);
    }

    /** Otherwise the views of one group would differ between the clients of C nodes and those of Gatun nodes. */
    @Test
    void shouldShowMailboxesToEachOtherButNotToOrdinaryClients() {
        install(1);
        install(2);
        final CpgClient ordinary = new CpgClient(one, 100);
        assertEquals(CsError.OK, ordinary.join("g"));
        final CpgClient mailbox = new CpgClient(one, 101);
        mailbox.joinAsMailbox("g");
        final long remote = new CpgClient(two, 200).joinAsMailbox("g");
        ring.run();
        install(1, 2);

        assertTrue(mailbox.events().toString().contains("#" + remote + "/"));
        assertEquals(
                List.of("g members[1:100] left[] joined[1:100/1]"),
                ordinary.events().stream()
                        .filter(event -> event.startsWith("g "))
                        .toList());
    }

    @Test
    void shouldNotifyAClientOnlyOfServers() {
        install(1, 2);
        final CpgClient server = new CpgClient(one, 100);
        final long serverId = server.joinAsMailbox("g");
        final CpgClient client = new CpgClient(two, 200);
        client.joinAsClientMailbox("g");
        ring.run();
        assertTrue(client.events().toString().contains("#" + serverId + "/"));
        server.events();

        for (int i = 0; i < MAILBOXES; i++) {
            final CpgClient other = new CpgClient(two, 300 + i);
            other.joinAsClientMailbox("g");
            ring.run();
            assertEquals(2, other.events().size());
            other.connection().exit();
            other.disconnect();
            two.doWork(0);
            ring.run();
        }

        assertEquals(List.of(), client.events());
        assertEquals(3 * MAILBOXES, server.events().size(), "a join, a leave and an exit of each");
    }
}
