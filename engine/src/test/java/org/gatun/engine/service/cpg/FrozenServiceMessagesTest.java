package org.gatun.engine.service.cpg;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.gatun.engine.FrozenFrames;
import org.gatun.engine.config.model.ConfigSummary;
import org.gatun.engine.config.model.ConfigSummary.Finding;
import org.gatun.engine.service.EngineControl;
import org.gatun.engine.service.TestConnection;
import org.gatun.engine.service.TestNode;
import org.gatun.engine.service.TestRing;
import org.gatun.engine.service.cfg.CfgService;
import org.gatun.engine.service.cmap.CmapService;
import org.gatun.engine.service.stats.StatisticsMap;
import org.gatun.engine.totem.ExitNotice;
import org.gatun.engine.totem.GroupName;
import org.gatun.engine.totem.TotemGroupListener;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.CfgMessages;
import org.gatun.ipc.message.RequestHeader;
import org.junit.jupiter.api.Test;

/**
 * Tests that Gatun's additions to the messages between services keep the formats of release 1.0. Node 1 must send the
 * frozen messages byte for byte, and node 2 must act on them.
 */
final class FrozenServiceMessagesTest {
    private static final long CRYPTO_SETTINGS = 0x1122334455667788L;
    private static final long INCARNATION = 0x0102030405060708L;

    private final TestRing ring = new TestRing();
    private final StatisticsMap statistics = new StatisticsMap();
    private final CmapService firstCmap = new CmapService(new StatisticsMap());
    private final TestNode one = new TestNode(
            ring, 1, firstCmap, new CfgService(), new CpgService(new ExitNotice(new byte[ExitNotice.SECRET_LENGTH])));
    private final TestNode two = new TestNode(ring, 2, new CmapService(statistics), new CfgService(), new CpgService());
    private final Map<String, byte[]> sent = new HashMap<>();
    /** What node 2 has received from node 1 since the last {@link #keep}. */
    private final List<byte[]> received = new ArrayList<>();

    @Test
    void shouldKeepTheFormatOfEveryAddition() throws IOException {
        two.ring().listener(recordingListener());
        ring.install(1, 2);
        ring.run();
        received.clear();
        announceSummary();
        reload();
        joinAndSendDatagram();
        useMailbox();
        new FrozenFrames("services.txt", sent, (name, bytes) -> bytes.length + " bytes").assertSentExcept(Set.of());
    }

    private void announceSummary() {
        final ConfigSummary summary = new ConfigSummary(
                Map.of("totem.token", "3000"), Map.of(Finding.REFUSED, "a refusal", Finding.FILE, "a drift"));
        firstCmap.setSummary(summary);
        ring.run();
        assertEquals(
                summary,
                ConfigSummary.parse(statistics.get(ConfigSummary.key(1)).plain()));
        keep("summary");
    }

    private void reload() {
        one.control().clear();
        two.control().clear();
        final TestConnection client = one.connect(CfgService.ID, 100);
        final MemorySegment request = CpgClient.allocate(RequestHeader.LENGTH);
        RequestHeader.put(request, 0, CfgMessages.RELOAD, RequestHeader.LENGTH);
        one.request(CfgService.ID, client, request);
        ring.run();
        one.completeReload(new EngineControl.Reload(CsError.OK, CRYPTO_SETTINGS));
        two.completeReload(new EngineControl.Reload(CsError.OK, CRYPTO_SETTINGS));
        ring.run();
        assertEquals(CsError.OK, CpgClient.error(client.response()));
        assertEquals(List.of("reload", "crypto ACTIVATE", "crypto CLEAN_UP"), two.control());
        keep("reload");
    }

    private void joinAndSendDatagram() {
        final CpgClient sender = new CpgClient(one, 100).enableDatagrams();
        final CpgClient receiver = new CpgClient(two, 200).enableDatagrams();
        assertEquals(CsError.OK, receiver.joinAs("g", 22));
        ring.run();
        receiver.events();
        assertEquals(CsError.OK, sender.joinAs("g", INCARNATION));
        ring.run();
        assertHasSender(receiver.events());
        keep("join");

        sender.datagram(2, "vote", 4);
        assertEquals(List.of("datagram 1:100 vote"), receiver.events());
        keep("datagram");

        // Node 2 learns of the member again from a join list.
        ring.install(1);
        ring.install(2);
        ring.run();
        receiver.events();
        ring.install(1, 2);
        ring.run();
        assertHasSender(receiver.events());
        keep("merge");
    }

    private void useMailbox() {
        final CpgClient sender = new CpgClient(one, 101);
        final CpgClient receiver = new CpgClient(two, 201);
        sender.connection().moveIntoEngine();
        final long to = receiver.joinAsMailbox("m");
        final long from = sender.joinAsMailbox("m");
        ring.run();
        sender.sendToMailbox(2, to, "call");
        sender.connection().exit();
        sender.disconnect();
        one.doWork(0);
        ring.run();
        assertTrue(receiver.events().containsAll(List.of("mail " + from + " call", "exit " + from)));
        keep("mailbox");
    }

    private static void assertHasSender(final List<String> events) {
        assertTrue(events.toString().contains("joined[1:100#" + INCARNATION + "/"), events::toString);
    }

    private void keep(final String step) {
        for (int i = 0; i < received.size(); i++) {
            sent.put(step + "-" + (i + 1), received.get(i));
        }
        received.clear();
    }

    /** Returns a listener that passes everything to the services of node 2. */
    private TotemGroupListener recordingListener() {
        return (TotemGroupListener) Proxy.newProxyInstance(
                TotemGroupListener.class.getClassLoader(),
                new Class<?>[] {TotemGroupListener.class},
                (proxy, method, arguments) -> {
                    if (method.getName().equals("onDatagram")) {
                        record(arguments, 0);
                    } else if (method.getName().equals("onDeliver") && arguments[0] == GroupName.SERVICES) {
                        record(arguments, 1);
                    }
                    return method.invoke(two.manager(), arguments);
                });
    }

    /** Records the message whose sender, segment, offset and length are the arguments from {@code first} on. */
    private void record(final Object[] arguments, final int first) {
        if ((int) arguments[first] == 1) {
            received.add(((MemorySegment) arguments[first + 1])
                    .asSlice((long) arguments[first + 2], (int) arguments[first + 3])
                    .toArray(ValueLayout.JAVA_BYTE));
        }
    }
}
