package org.gatun.engine.service.cfg;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.service.EngineControl;
import org.gatun.engine.service.ServiceTimers;
import org.gatun.engine.service.TestConnection;
import org.gatun.engine.service.TestNode;
import org.gatun.engine.service.TestRing;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.CfgMessages;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.message.RequestHeader;
import org.gatun.ipc.message.ResponseHeader;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CfgServiceTest {
    private static final long KEY = 11;
    private static final long OTHER_KEY = 13;

    private final TestRing ring = new TestRing();
    private final TestNode one = new TestNode(ring, 1, new CfgService());
    private final TestNode two = new TestNode(ring, 2, new CfgService());
    private final List<String> steps = new ArrayList<>();
    private long cryptoNs;
    private final ServiceTimers cryptoTimers = new ServiceTimers(() -> cryptoNs);
    private final Set<Integer> members = new HashSet<>(Set.of(1, 2));
    private final CryptoReconfiguration change = new CryptoReconfiguration(
            (EngineControl) Proxy.newProxyInstance(
                    EngineControl.class.getClassLoader(),
                    new Class<?>[] {EngineControl.class},
                    (proxy, method, arguments) -> {
                        steps.add(String.valueOf(arguments[0]));
                        return null;
                    }),
            cryptoTimers,
            () -> members,
            () -> steps.add("notified"));
    private TestConnection connection;

    @BeforeEach
    void connect() {
        ring.install(1, 2);
        ring.run();
        one.control().clear();
        two.control().clear();
        connection = one.connect(CfgService.ID, 100);
    }

    private static MemorySegment request(final int id, final int length, final int argument) {
        final MemorySegment request = MemorySegment.ofArray(new byte[length]);
        RequestHeader.put(request, 0, id, length);
        if (length >= CfgMessages.ARGUMENT_REQUEST_LENGTH) {
            Marshal.putInt(request, CfgMessages.ARGUMENT, argument);
        }
        return request;
    }

    private MemorySegment call(final TestConnection client, final int id, final int length, final int argument) {
        return one.call(CfgService.ID, client, request(id, length, argument));
    }

    private static CsError error(final MemorySegment response) {
        return CsError.of(ResponseHeader.error(response, 0));
    }

    private static String hex(final MemorySegment segment, final int from, final int length) {
        return HexFormat.of().formatHex(segment.asSlice(from, length).toArray(ValueLayout.JAVA_BYTE));
    }

    private TestConnection tracker(final int pid) {
        final TestConnection client = one.connect(CfgService.ID, pid);
        assertEquals(CsError.OK, error(call(client, CfgMessages.TRACK_START, 24, 0)));
        return client;
    }

    private CsError reply(final TestConnection client, final int agreed) {
        return error(call(client, CfgMessages.REPLY_TO_SHUTDOWN, 24, agreed));
    }

    private void tryShutdown(final int flags) {
        one.request(CfgService.ID, connection, request(CfgMessages.TRY_SHUTDOWN, 24, flags));
    }

    private static List<String> events(final TestConnection client) {
        final List<String> texts = new ArrayList<>();
        for (final MemorySegment event : client.takeEvents()) {
            assertEquals(CfgMessages.TEST_SHUTDOWN_EVENT, ResponseHeader.id(event, 0));
            assertEquals(CfgMessages.TEST_SHUTDOWN_LENGTH, event.byteSize());
            texts.add(error(event) + " " + Marshal.getInt(event, CfgMessages.TEST_SHUTDOWN_FLAGS));
        }
        return texts;
    }

    @Test
    void shouldMatchCapturedResponses() {
        assertEquals(
                "0c000000000000002000000000000000010000000000000001000000" + "00000000",
                hex(call(connection, CfgMessages.LOCAL_GET, 16, 0), 0, 32));
        assertEquals(
                "0b0000000000000030000000000000000100000000000000" + "02000000010000000a4d0002000000000000000000000000",
                hex(call(connection, CfgMessages.GET_NODE_ADDRESSES, 24, 2), 0, 48));
        assertEquals("0a4d0001", hex(call(connection, CfgMessages.GET_NODE_ADDRESSES, 24, 0), 32, 4));
        final MemorySegment unknown = call(connection, CfgMessages.GET_NODE_ADDRESSES, 24, 99);
        assertEquals(32, unknown.byteSize());
        assertEquals(CsError.NOT_EXIST, error(unknown));
        assertEquals(
                "01000000000000001800000000000000" + "1300000000000000",
                hex(call(connection, CfgMessages.RING_REENABLE, 16, 0), 0, 24));
        assertEquals(
                "0d000000000000001800000000000000" + "0b00000000000000",
                hex(call(connection, CfgMessages.REPLY_TO_SHUTDOWN, 24, 1), 0, 24));
    }

    @Test
    void shouldReportRingAndNodeStatus() {
        final MemorySegment rings = call(connection, CfgMessages.RING_STATUS_GET, 16, 0);
        assertEquals(10272, rings.byteSize());
        assertEquals(1, Marshal.getInt(rings, CfgMessages.RING_COUNT));
        assertEquals("0 10.77.0.1", Marshal.getText(rings, 0x20, 128));
        assertEquals("OK", Marshal.getText(rings, 0x820, 512));

        final MemorySegment request = request(CfgMessages.NODE_STATUS_GET, 32, 2);
        Marshal.putInt(request, CfgMessages.NODE_STATUS_VERSION, 1);
        final MemorySegment status = one.call(CfgService.ID, connection, request);
        assertEquals(4200, status.byteSize());
        assertEquals(
                "100000000000000068100000000000000100000000000000"
                        + "01000000020000000100000000000000" + "0101000082050000"
                        + "31302e37372e302e3200",
                hex(status, 0, 58));
        Marshal.putInt(request, CfgMessages.ARGUMENT, 99);
        assertEquals(CsError.FAILED_OPERATION, error(one.call(CfgService.ID, connection, request)));
        Marshal.putInt(request, CfgMessages.NODE_STATUS_VERSION, 7);
        final MemorySegment refused = one.call(CfgService.ID, connection, request);
        assertEquals(CsError.NOT_SUPPORTED, error(refused));
        assertEquals(32, refused.byteSize());
    }

    @Test
    void shouldKillNodeOnlyIfItIsMember() {
        final MemorySegment request = request(CfgMessages.KILL_NODE, 288, 2);
        Marshal.putU16(request, CfgMessages.KILL_REASON_LENGTH, 27);
        Marshal.putText(request, CfgMessages.KILL_REASON, 256, "Killed by corosync-cfgtool");
        assertEquals(CsError.OK, error(one.call(CfgService.ID, connection, request)));
        ring.run();
        assertEquals(List.of(), one.control());
        assertEquals(List.of("exit now 255"), two.control());
        assertEquals(Map.of(2, "killed by node 1: Killed by corosync-cfgtool"), one.expectedExits());
        Marshal.putInt(request, CfgMessages.ARGUMENT, 3);
        assertEquals(CsError.NOT_EXIST, error(one.call(CfgService.ID, connection, request)));
        ring.install(1);
        ring.run();
        Marshal.putInt(request, CfgMessages.ARGUMENT, 2);
        assertEquals(CsError.NOT_EXIST, error(one.call(CfgService.ID, connection, request)));
    }

    @Test
    void shouldShutDownImmediatelyWhenNoOtherClientTracks() {
        call(connection, CfgMessages.TRACK_START, 24, 0);
        tryShutdown(CfgMessages.SHUTDOWN_REQUEST);
        assertEquals(CsError.OK, error(connection.response()));
        ring.run();
        assertEquals(List.of("shut down 0"), one.control());
        assertEquals(List.of(), two.control());
    }

    @Test
    void shouldSkipVoteWhenShutdownIsImmediate() {
        final TestConnection a = tracker(1);
        tryShutdown(CfgMessages.SHUTDOWN_IMMEDIATE);
        assertEquals(CsError.OK, error(connection.response()));
        assertTrue(events(a).isEmpty());
    }

    @Test
    void shouldRejectShutdownWhenTrackerVotesNo() {
        final TestConnection a = tracker(1);
        final TestConnection b = tracker(2);
        tryShutdown(CfgMessages.SHUTDOWN_REQUEST);
        assertTrue(connection.responses().isEmpty());
        assertEquals(List.of("OK 0"), events(a));
        assertEquals(List.of("OK 0"), events(b));
        final TestConnection other = one.connect(CfgService.ID, 3);
        assertEquals(CsError.EXIST, error(call(other, CfgMessages.TRY_SHUTDOWN, 24, 0)));
        assertEquals(CsError.OK, reply(a, 1));
        assertEquals(CsError.OK, reply(a, 1));
        assertTrue(connection.responses().isEmpty());
        assertEquals(CsError.OK, reply(b, 0));
        assertEquals(CsError.BUSY, error(connection.response()));
        assertEquals(CsError.ACCESS, reply(a, 1));
        tryShutdown(CfgMessages.SHUTDOWN_REQUEST);
        reply(a, 1);
        reply(b, 1);
        assertEquals(CsError.OK, error(connection.response()));
    }

    @Test
    void shouldShutDownRegardlessWhenAllHaveVoted() {
        final TestConnection a = tracker(1);
        tryShutdown(CfgMessages.SHUTDOWN_REGARDLESS);
        assertEquals(List.of("OK 1"), events(a));
        reply(a, 0);
        assertEquals(CsError.OK, error(connection.response()));
    }

    @Test
    void shouldCountLeavingTrackerAsYesAndIncludeNewTrackerInVote() {
        final TestConnection a = tracker(1);
        tryShutdown(CfgMessages.SHUTDOWN_REQUEST);
        final TestConnection late = tracker(2);
        assertEquals(List.of("OK 0"), events(late));
        reply(a, 0);
        one.manager().dispatcher().disconnected(CfgService.ID, a);
        assertTrue(connection.responses().isEmpty());
        call(late, CfgMessages.TRACK_STOP, 16, 0);
        assertEquals(CsError.OK, error(connection.response()));
    }

    @Test
    void shouldCancelVoteWhenRequesterDisconnects() {
        final TestConnection a = tracker(1);
        tryShutdown(CfgMessages.SHUTDOWN_REQUEST);
        one.manager().dispatcher().disconnected(CfgService.ID, connection);
        assertEquals(CsError.ACCESS, reply(a, 1));
        assertEquals(Long.MAX_VALUE, one.manager().timers().nextDeadlineNs());
    }

    @Test
    void shouldCountTimeoutAsNo() {
        final TestConnection a = tracker(1);
        events(a);
        one.config().put("cfg.shutdown_timeout", ConfigValue.ofU32(200));
        tryShutdown(CfgMessages.SHUTDOWN_REQUEST);
        events(a);
        one.doWork(199_000_000L);
        assertTrue(connection.responses().isEmpty());
        one.doWork(200_000_000L);
        assertEquals(CsError.BUSY, error(connection.response()));
        assertEquals(List.of(), events(a));
        tryShutdown(CfgMessages.SHUTDOWN_REGARDLESS);
        one.doWork(400_000_000L);
        assertEquals(CsError.OK, error(connection.response()));
    }

    @Test
    void shouldReportVoteTimeoutOnlyToTrackersThatRequestedShutdown() {
        final TestConnection a = tracker(1);
        final TestConnection b = tracker(2);
        one.config().put("cfg.shutdown_timeout", ConfigValue.ofU32(200));
        one.request(CfgService.ID, a, request(CfgMessages.TRY_SHUTDOWN, 24, CfgMessages.SHUTDOWN_REQUEST));
        one.doWork(200_000_000L);
        assertEquals(List.of("TIMEOUT 0"), events(a));
        assertEquals(List.of("OK 0"), events(b));
        tryShutdown(CfgMessages.SHUTDOWN_REQUEST);
        one.doWork(400_000_000L);
        assertEquals(List.of("OK 0", "TIMEOUT 0"), events(a));
        assertEquals(List.of("OK 0"), events(b));
    }

    @Test
    void shouldRespondWithTheLocalResultWhenAllMembersHaveReloaded() {
        one.request(CfgService.ID, connection, request(CfgMessages.RELOAD, 16, 0));
        ring.run();
        one.completeReload(new EngineControl.Reload(CsError.INVALID_PARAM, 0));
        ring.run();
        assertTrue(connection.responses().isEmpty());
        two.completeReload(new EngineControl.Reload(CsError.OK, 0));
        ring.run();
        final MemorySegment response = connection.response();
        assertEquals(CfgMessages.RELOAD_RESPONSE, ResponseHeader.id(response, 0));
        assertEquals(CsError.INVALID_PARAM, error(response));
        assertEquals(List.of("reload"), one.control());
        assertEquals(List.of("reload"), two.control());
    }

    @Test
    void shouldWaitForAHungDiskOfAnotherMemberForOneTokenTimeout() {
        one.request(CfgService.ID, connection, request(CfgMessages.RELOAD, 16, 0));
        ring.run();
        one.completeReload(new EngineControl.Reload(CsError.OK, 0));
        ring.run();
        one.doWork(2_999_999_999L);
        assertTrue(connection.responses().isEmpty());
        one.doWork(3_000_000_000L);
        assertEquals(CsError.OK, error(connection.response()));
    }

    @Test
    void shouldDeliverLaterMessagesAfterEachEarlierReload() {
        one.request(CfgService.ID, connection, request(CfgMessages.RELOAD, 16, 0));
        one.request(CfgService.ID, connection, request(CfgMessages.RELOAD, 16, 0));
        call(connection, CfgMessages.KILL_NODE, 288, 2);
        ring.run();
        assertEquals(List.of("reload"), two.control());
        two.completeReload(new EngineControl.Reload(CsError.OK, 0));
        assertEquals(List.of("reload", "reload"), two.control());
        two.completeReload(new EngineControl.Reload(CsError.INVALID_PARAM, 0));
        assertEquals(List.of("reload", "reload", "exit now 255"), two.control());
    }

    @Test
    void shouldDelayMessagesOnlyOnceWhileTheDiskHangs() {
        one.request(CfgService.ID, connection, request(CfgMessages.RELOAD, 16, 0));
        one.request(CfgService.ID, connection, request(CfgMessages.RELOAD, 16, 0));
        call(connection, CfgMessages.KILL_NODE, 288, 2);
        ring.run();
        two.doWork(3_000_000_000L);
        assertEquals(List.of("reload", "reload", "exit now 255"), two.control());
    }

    @Test
    void shouldSwitchCryptoInTwoPhasesWhenReloadChangesIt() {
        one.request(CfgService.ID, connection, request(CfgMessages.RELOAD, 16, 0));
        one.manager().dispatcher().disconnected(CfgService.ID, connection);
        ring.run();
        // Node 2 has a slow disk: node 1's report arrives before node 2 has loaded its own files.
        one.completeReload(new EngineControl.Reload(CsError.OK, KEY));
        ring.run();
        assertEquals(List.of("reload"), one.control());
        two.completeReload(new EngineControl.Reload(CsError.OK, KEY));
        ring.run();
        assertTrue(connection.responses().isEmpty());
        assertEquals(List.of("reload", "crypto ACTIVATE", "crypto CLEAN_UP"), one.control());
        assertEquals(List.of("reload", "crypto ACTIVATE", "crypto CLEAN_UP"), two.control());
    }

    /** Each node has generated its own key. Using them would split the ring. */
    @Test
    void shouldKeepOldCryptoSettingsUntilAllMembersHaveLoadedTheSameNewOnes() {
        one.request(CfgService.ID, connection, request(CfgMessages.RELOAD, 16, 0));
        ring.run();
        one.completeReload(new EngineControl.Reload(CsError.OK, KEY));
        two.completeReload(new EngineControl.Reload(CsError.OK, OTHER_KEY));
        ring.run();
        assertEquals(List.of("reload"), one.control());
        assertEquals(List.of("reload"), two.control());

        one.request(CfgService.ID, connection, request(CfgMessages.RELOAD, 16, 0));
        ring.run();
        one.completeReload(new EngineControl.Reload(CsError.OK, 0));
        two.completeReload(new EngineControl.Reload(CsError.OK, KEY));
        ring.run();
        assertEquals(List.of("reload", "reload", "crypto ACTIVATE", "crypto CLEAN_UP"), one.control());
        assertEquals(one.control(), two.control());
    }

    /** Node 2 loads the new key, leaves and returns. If it has restarted, it has the old key again. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldCountTheReportOfAReturningMemberOnlyIfItRepeatsIt(final boolean hasRestarted) {
        one.request(CfgService.ID, connection, request(CfgMessages.RELOAD, 16, 0));
        ring.run();
        two.completeReload(new EngineControl.Reload(CsError.OK, KEY));
        ring.run();
        ring.install(1);
        ring.install(2);
        ring.run();
        if (hasRestarted) {
            new TestNode(ring, 2, new CfgService());
        }
        ring.install(1, 2);
        ring.run();
        one.completeReload(new EngineControl.Reload(CsError.OK, KEY));
        ring.run();
        assertEquals(!hasRestarted, one.control().contains("crypto ACTIVATE"), one.control()::toString);
    }

    @Test
    void shouldCountAReportWithoutAnIdOnlyForTheCurrentChange() {
        change.begin(OTHER_KEY);
        change.loaded(2, CryptoReconfiguration.UNKNOWN_ID);
        steps.clear();
        change.begin(KEY);
        change.loaded(1, KEY);
        assertEquals(List.of(), steps);
        change.loaded(2, CryptoReconfiguration.UNKNOWN_ID);
        assertEquals(List.of("ACTIVATE", "notified"), steps);
    }

    @Test
    void shouldUseNewCryptoSettingsWhenAllMembersHaveThem() {
        change.loaded(1, KEY);
        change.loaded(2, KEY);
        assertEquals(List.of(), steps);
        change.begin(KEY);
        change.loaded(1, KEY);
        assertEquals(List.of(), steps);
        change.loaded(2, KEY);
        assertEquals(List.of("ACTIVATE", "notified"), steps);
        change.activated(2);
        assertEquals(2, steps.size());
        change.activated(1);
        assertEquals(List.of("ACTIVATE", "notified", "CLEAN_UP"), steps);
        change.activated(1);
        assertEquals(3, steps.size());
    }

    /** A C node switches with its first report. It discards the old settings as soon as it gets the token again. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldUseNewCryptoSettingsAtTheFirstReportOfACNode(final boolean isStillLoading) {
        change.onReloadStarted();
        if (isStillLoading) {
            change.loaded(2, CryptoReconfiguration.UNKNOWN_ID);
        }
        assertEquals(List.of(), steps);
        change.onReloadFinished();
        change.begin(KEY);
        if (!isStillLoading) {
            change.loaded(2, CryptoReconfiguration.UNKNOWN_ID);
        }
        assertEquals(List.of("ACTIVATE", "notified"), steps);
    }

    /** A C node that reports using the new crypto settings has already discarded the old ones. */
    @Test
    void shouldUseNewCryptoSettingsWhenAMemberDoes() {
        change.begin(KEY);
        change.loaded(1, KEY);
        change.activated(2);
        assertEquals(List.of("ACTIVATE", "notified"), steps);
        change.loaded(2, KEY);
        change.activated(1);
        assertEquals(List.of("ACTIVATE", "notified", "CLEAN_UP"), steps);
    }

    private void advanceCryptoTimers(final long toNs) {
        cryptoNs = toNs;
        cryptoTimers.advance(toNs);
    }

    /** The member has a bad file or key, so switching to the new settings would drop it from the ring. */
    @Test
    void shouldKeepOldCryptoSettingsWhileAMemberHasNotLoadedTheNewOnes() {
        change.begin(KEY);
        change.loaded(1, KEY);
        advanceCryptoTimers(10_000_000_000L);
        advanceCryptoTimers(20_000_000_000L);
        assertEquals(List.of("HOLD", "HOLD"), steps);
        change.loaded(2, KEY);
        assertEquals(List.of("HOLD", "HOLD", "ACTIVATE", "notified"), steps);
    }

    @Test
    void shouldStopWaitingForDepartedOrSilentMembers() {
        change.begin(KEY);
        change.loaded(1, KEY);
        members.remove(2);
        advanceCryptoTimers(10_000_000_000L);
        assertEquals(List.of("ACTIVATE", "notified"), steps);
        advanceCryptoTimers(19_000_000_000L);
        assertEquals(2, steps.size());
        advanceCryptoTimers(20_000_000_000L);
        assertEquals(List.of("ACTIVATE", "notified", "CLEAN_UP"), steps);
    }

    /** A member's reports may arrive before this node has finished loading its own files. */
    @Test
    void shouldKeepCryptoReportsReceivedDuringReload() {
        change.onReloadStarted();
        change.loaded(2, KEY);
        change.activated(2);
        assertEquals(List.of(), steps);
        change.onReloadFinished();
        change.begin(KEY);
        assertEquals(List.of("ACTIVATE", "notified"), steps);
        change.activated(1);
        assertEquals(List.of("ACTIVATE", "notified", "CLEAN_UP"), steps);
    }

    /** Clients can overwrite the {@code runtime.members} keys, so the service must not trust them. */
    @Test
    void shouldTakeMembersFromTheRingAndNotFromKeys() {
        one.config().put("runtime.members.new.status", ConfigValue.ofString("joined"));
        one.config().put("runtime.members.3.status", ConfigValue.ofString("joined"));
        one.config().put("runtime.members.2.status", ConfigValue.ofString("left"));
        one.request(CfgService.ID, connection, request(CfgMessages.RELOAD, 16, 0));
        ring.run();
        one.completeReload(new EngineControl.Reload(CsError.OK, KEY));
        two.completeReload(new EngineControl.Reload(CsError.OK, KEY));
        ring.run();
        assertEquals(List.of("reload", "crypto ACTIVATE", "crypto CLEAN_UP"), one.control());
        connection.responses().clear();
        assertEquals(CsError.NOT_EXIST, error(call(connection, CfgMessages.KILL_NODE, 288, 3)));
        assertEquals(CsError.OK, error(call(connection, CfgMessages.KILL_NODE, 288, 2)));
    }

    @Test
    void shouldReopenLogs() {
        assertEquals(CsError.OK, error(call(connection, CfgMessages.REOPEN_LOG_FILES, 16, 0)));
        assertEquals(List.of("reopen logs"), one.control());
    }
}
