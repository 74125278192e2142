package org.gatun.engine.service.votequorum;

import static org.gatun.engine.service.votequorum.InMemoryQuorumCluster.on;
import static org.gatun.engine.service.votequorum.InMemoryQuorumCluster.text;
import static org.gatun.engine.service.votequorum.InMemoryQuorumCluster.u32;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Map;
import org.gatun.engine.LogCapture;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.totem.QuorumRule;
import org.gatun.engine.totem.RingId;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.message.RequestHeader;
import org.gatun.ipc.message.VoteQuorumMessages;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests quorum devices on an in-memory ring. Expected views list: quorate, expected votes, highest expected, total
 * votes, quorum.
 */
final class QdeviceTest {
    private static final int REGISTERED = VoteQuorumMessages.INFO_FLAG_QDEVICE_REGISTERED;
    private static final int ALIVE = VoteQuorumMessages.INFO_FLAG_QDEVICE_ALIVE;
    private static final int CASTS = VoteQuorumMessages.INFO_FLAG_QDEVICE_CAST_VOTE;
    private static final int DEVICE_FLAGS =
            REGISTERED | ALIVE | CASTS | VoteQuorumMessages.INFO_FLAG_QDEVICE_MASTER_WINS;
    private static final Map<String, ConfigValue> ONE_VOTE = Map.of(
            "device.model",
            text("net"),
            "device.votes",
            u32(1),
            "device.timeout",
            u32(1000),
            "device.sync_timeout",
            u32(3000));

    private static final boolean CAST_VOTE = true;
    private static final boolean NO_VOTE = false;

    private InMemoryQuorumCluster ring;
    private RingId ringId;

    private void startCluster(final int size, final Map<String, ConfigValue> options) {
        final int[] all = new int[size];
        for (int i = 0; i < size; i++) {
            all[i] = i + 1;
        }
        ring = InMemoryQuorumCluster.of(size, options).start(all);
        formRing(all);
    }

    private void formRing(final int... ids) {
        ringId = ring.wire().install(ids);
        ring.wire().run();
    }

    private static MemorySegment named(final int request, final int length, final String name) {
        final MemorySegment message = MemorySegment.ofArray(new byte[length]);
        RequestHeader.put(message, 0, request, length);
        Marshal.putText(message, VoteQuorumMessages.ARGUMENT, VoteQuorumMessages.NAME_CAPACITY, name);
        return message;
    }

    private CsError register(final int node, final String name) {
        return InMemoryQuorumCluster.error(ring.send(
                node, named(VoteQuorumMessages.QDEVICE_REGISTER, VoteQuorumMessages.NAME_REQUEST_LENGTH, name)));
    }

    private CsError unregister(final int node, final String name) {
        return InMemoryQuorumCluster.error(ring.send(
                node, named(VoteQuorumMessages.QDEVICE_UNREGISTER, VoteQuorumMessages.NAME_REQUEST_LENGTH, name)));
    }

    private CsError update(final int node, final String name, final String newName) {
        final MemorySegment message = named(VoteQuorumMessages.QDEVICE_UPDATE, VoteQuorumMessages.UPDATE_LENGTH, name);
        Marshal.putText(message, VoteQuorumMessages.UPDATE_NEW_NAME, VoteQuorumMessages.NAME_CAPACITY, newName);
        return InMemoryQuorumCluster.error(ring.send(node, message));
    }

    private CsError poll(final int node, final String name, final boolean cast, final RingId polledRing) {
        return InMemoryQuorumCluster.error(ring.send(node, pollRequest(name, cast, polledRing)));
    }

    private static MemorySegment pollRequest(final String name, final boolean cast, final RingId polledRing) {
        final MemorySegment message = named(VoteQuorumMessages.QDEVICE_POLL, VoteQuorumMessages.POLL_LENGTH, name);
        Marshal.putInt(message, VoteQuorumMessages.POLL_CAST_VOTE, cast ? 1 : 0);
        Marshal.putInt(message, VoteQuorumMessages.POLL_RING, polledRing.representative());
        Marshal.putLong(message, VoteQuorumMessages.POLL_RING + 8, polledRing.sequence());
        return message;
    }

    private CsError allowMasterWins(final int node, final String name) {
        final MemorySegment message =
                named(VoteQuorumMessages.QDEVICE_MASTER_WINS, VoteQuorumMessages.MASTER_WINS_LENGTH, name);
        Marshal.putInt(message, VoteQuorumMessages.MASTER_WINS_ALLOW, 1);
        return InMemoryQuorumCluster.error(ring.send(node, message));
    }

    private int deviceFlags(final int node) {
        return ring.flags(node) & DEVICE_FLAGS;
    }

    private String knownName(final int node) {
        return Marshal.getText(ring.info(node), VoteQuorumMessages.INFO_QDEVICE_NAME, VoteQuorumMessages.NAME_CAPACITY);
    }

    @Test
    void shouldLeaveOnlyAnEvenSplitToTheDevice() {
        startCluster(4, ONE_VOTE);
        register(1, "net");
        poll(1, "net", CAST_VOTE, ringId);
        final QuorumRule rule = ring.node(1).ring().quorumRule();
        assertTrue(rule.hasDevice());
        assertEquals(QuorumRule.Outcome.LOST, rule.apply(new int[] {1}));
        assertEquals(QuorumRule.Outcome.DEVICE_DECIDES, rule.apply(new int[] {1, 2}));
        assertEquals(QuorumRule.Outcome.UNCHANGED, rule.apply(new int[] {1, 2, 3}));
    }

    @Test
    void shouldCountDeviceVoteOnlyOnNodeWhereItIsCast() {
        startCluster(2, ONE_VOTE);
        ring.expect("yes 3 3 2 2", 1, 2);
        assertEquals(CsError.OK, register(1, "disk"));
        assertEquals("disk", knownName(2));
        assertEquals(CsError.OK, poll(1, "disk", CAST_VOTE, ringId));
        assertEquals(REGISTERED | ALIVE | CASTS, deviceFlags(1));
        ring.expect("yes 3 3 3 2", 1).expect("yes 3 3 2 2", 2);
        assertEquals(CsError.OK, poll(1, "disk", NO_VOTE, ringId));
        ring.expect("yes 3 3 2 2", 1, 2);
    }

    /** The message that announces the vote is delivered after the device has withdrawn it. */
    @Test
    void shouldNotBecomeQuorateByAWithdrawnVote() {
        startCluster(2, ONE_VOTE);
        register(1, "disk");
        formRing(1);
        poll(1, "disk", NO_VOTE, ringId);
        ring.node(1).request(VoteQuorumService.ID, ring.client(1), pollRequest("disk", CAST_VOTE, ringId));
        ring.node(1).request(VoteQuorumService.ID, ring.client(1), pollRequest("disk", NO_VOTE, ringId));
        try (LogCapture log = new LogCapture("QUORUM")) {
            ring.wire().run();
            assertEquals(List.of(), log.take());
        }
    }

    @Test
    void shouldAddDeviceVotesToExpectedOnlyForPresentNodes() {
        ring = InMemoryQuorumCluster.of(3, ONE_VOTE).start(1, 2, 3);
        formRing(1, 2);
        ring.expect("yes 3 3 2 2", 1, 2);
        formRing(1, 2, 3);
        ring.expect("yes 4 4 3 3", 1, 2, 3);
    }

    @Test
    void shouldPropagateDeviceStateToOtherNodes() {
        startCluster(2, ONE_VOTE);
        register(1, "disk");
        poll(1, "disk", CAST_VOTE, ringId);
        final MemorySegment seen = ring.call(2, VoteQuorumMessages.GET_INFO, 1, 0);
        assertEquals(REGISTERED | ALIVE | CASTS, Marshal.getInt(seen, VoteQuorumMessages.INFO_FLAGS) & DEVICE_FLAGS);
        assertEquals(3, Marshal.getInt(seen, VoteQuorumMessages.INFO_TOTAL));
        assertEquals(1, Marshal.getInt(seen, VoteQuorumMessages.INFO_QDEVICE_VOTES));
    }

    @Test
    void shouldRejectUnregisteredDeviceWrongNameOrWrongRing() {
        startCluster(2, ONE_VOTE);
        assertEquals(CsError.NOT_EXIST, unregister(1, "disk"));
        assertEquals(CsError.NOT_EXIST, update(1, "disk", "other"));
        assertEquals(CsError.NOT_EXIST, poll(1, "disk", CAST_VOTE, ringId));
        assertEquals(CsError.NOT_EXIST, allowMasterWins(1, "disk"));
        assertEquals(CsError.OK, register(1, "disk"));
        assertEquals(CsError.OK, register(1, "disk"));
        assertEquals(CsError.EXIST, register(1, "other"));
        assertEquals(CsError.EXIST, register(2, "other"));
        assertEquals(CsError.INVALID_PARAM, unregister(1, "other"));
        assertEquals(CsError.INVALID_PARAM, update(1, "other", "disk"));
        assertEquals(CsError.INVALID_PARAM, poll(1, "other", CAST_VOTE, ringId));
        assertEquals(CsError.INVALID_PARAM, allowMasterWins(1, "other"));
        assertEquals(
                CsError.MESSAGE_ERROR,
                poll(1, "disk", CAST_VOTE, new RingId(ringId.representative(), ringId.sequence() - 4)));
        assertEquals(REGISTERED, deviceFlags(1));
    }

    @Test
    void shouldClearDeviceNameWhenLastNodeUnregisters() {
        startCluster(2, ONE_VOTE);
        register(1, "disk");
        register(2, "disk");
        assertEquals(CsError.OK, update(2, "disk", "third"));
        assertEquals("third", knownName(1));
        assertEquals(CsError.OK, unregister(1, "third"));
        assertEquals("third", knownName(1));
        assertEquals(0, deviceFlags(1));
        assertEquals(CsError.OK, unregister(2, "third"));
        assertEquals("", knownName(1));
        assertEquals("", knownName(2));
    }

    @Test
    void shouldLoseTheVoteWhenTheDeviceNoLongerPolls() {
        startCluster(2, ONE_VOTE);
        register(1, "disk");
        poll(1, "disk", CAST_VOTE, ringId);
        ring.advance(999);
        assertEquals(REGISTERED | ALIVE | CASTS, deviceFlags(1));
        poll(1, "disk", CAST_VOTE, ringId);
        ring.advance(999);
        assertEquals(REGISTERED | ALIVE | CASTS, deviceFlags(1));
        ring.advance(1);
        assertEquals(REGISTERED, deviceFlags(1));
        ring.expect("yes 3 3 2 2", 1, 2);
    }

    @Test
    void shouldKeepQuorumByTheDeviceOnceItHasPolledForTheNewRing() {
        startCluster(2, ONE_VOTE);
        register(1, "disk");
        poll(1, "disk", CAST_VOTE, ringId);
        final RingId before = ringId;
        ringId = ring.wire().install(1);
        ring.wire().run();
        assertFalse(ring.wire().round(), "the token may be held while the device is awaited");
        final int done = ring.node(1).ring().synchronisations();
        assertEquals(CsError.MESSAGE_ERROR, pollInSync(before));
        assertEquals(done, ring.node(1).ring().synchronisations());
        assertEquals(CsError.OK, pollInSync(ringId));
        ring.wire().run();
        assertEquals(done + 1, ring.node(1).ring().synchronisations());
        ring.expect("yes 3 3 2 2", 1);
    }

    /** Sends a device poll while synchronisation is waiting for it. */
    private CsError pollInSync(final RingId polledRing) {
        final MemorySegment message = named(VoteQuorumMessages.QDEVICE_POLL, VoteQuorumMessages.POLL_LENGTH, "disk");
        Marshal.putInt(message, VoteQuorumMessages.POLL_CAST_VOTE, 1);
        Marshal.putInt(message, VoteQuorumMessages.POLL_RING, polledRing.representative());
        Marshal.putLong(message, VoteQuorumMessages.POLL_RING + 8, polledRing.sequence());
        return InMemoryQuorumCluster.error(ring.node(1).call(VoteQuorumService.ID, ring.client(1), message));
    }

    @Test
    void shouldStopWaitingForDeviceAfterSyncTimeout() {
        startCluster(2, ONE_VOTE);
        register(1, "disk");
        poll(1, "disk", CAST_VOTE, ringId);
        ringId = ring.wire().install(1);
        ring.wire().run();
        assertFalse(ring.wire().round(), "the token may be held while the device is awaited");
        final int done = ring.node(1).ring().synchronisations();
        ring.advance(3000);
        assertEquals(done + 1, ring.node(1).ring().synchronisations());
        assertEquals(REGISTERED, deviceFlags(1));
        ring.expect("no 3 3 1 2", 1);
    }

    @Test
    void shouldBeQuorateWithTheMasterWhenMasterWins() {
        startCluster(3, ONE_VOTE);
        register(1, "disk");
        poll(1, "disk", CAST_VOTE, ringId);
        assertEquals(CsError.OK, allowMasterWins(1, "disk"));
        assertEquals(1, ring.node(1).config().getU8("runtime.votequorum.qdevice_master_wins", 9));
        ringId = ring.wire().install(1);
        assertEquals(CsError.OK, pollInSync(ringId));
        ring.wire().run();
        ring.expect("yes 4 4 2 3", 1);
        ring.advance(1000).expect("no 4 4 1 3", 1);
        assertEquals(CsError.OK, poll(1, "disk", NO_VOTE, ringId));
        ring.expect("no 4 4 1 3", 1);
    }

    @Test
    void shouldSendDeviceNameToJoiningNode() {
        startCluster(2, ONE_VOTE);
        register(1, "disk");
        ring.start(2);
        formRing(1);
        formRing(1, 2);
        assertEquals("disk", knownName(2));
        assertEquals(CsError.EXIST, register(2, "other"));
    }

    @Test
    void shouldRegisterADeviceWithoutVotesWhenNoneIsConfigured() {
        startCluster(2, Map.of());
        assertEquals(CsError.OK, register(1, "disk"));
        assertEquals(CsError.OK, poll(1, "disk", CAST_VOTE, ringId));
        ring.expect("yes 2 2 2 2", 1, 2);
    }

    @Test
    void shouldDefaultDeviceVotesToNodeCountMinusOne() {
        startCluster(3, Map.of("device.model", text("net")));
        ring.expect("yes 5 5 3 3", 1, 2, 3);
    }

    @Test
    void shouldDisableDeviceWhenTwoNodeIsSetAtRunTime() {
        startCluster(2, ONE_VOTE);
        ring.node(1).config().put("quorum.two_node", on());
        ring.wire().run();
        assertEquals(CsError.ACCESS, register(1, "disk"));
        assertEquals(CsError.ACCESS, poll(1, "disk", CAST_VOTE, ringId));
        assertEquals(0, ring.node(1).config().getU8("runtime.votequorum.qdevice_can_operate", 9));
        assertTrue((ring.flags(1) & VoteQuorumMessages.INFO_FLAG_TWO_NODE) != 0);
    }

    @Test
    void shouldKeepDeviceRegisteredBeforeTwoNodeIsSet() {
        startCluster(2, ONE_VOTE);
        register(1, "disk");
        ring.node(1).config().put("quorum.two_node", on());
        ring.wire().run();
        assertEquals(CsError.OK, poll(1, "disk", CAST_VOTE, ringId));
        assertFalse((ring.flags(1) & VoteQuorumMessages.INFO_FLAG_TWO_NODE) != 0);
    }

    private CsError setExtraInfo(final int node, final String text, final int declaredSize) {
        final int length = VoteQuorumMessages.ARGUMENT_REQUEST_LENGTH + text.length();
        final MemorySegment message = MemorySegment.ofArray(new byte[length]);
        RequestHeader.put(message, 0, VoteQuorumMessages.SET_EXTRA_INFO, length);
        Marshal.putInt(message, VoteQuorumMessages.ARGUMENT, declaredSize);
        message.setString(VoteQuorumMessages.SET_EXTRA_INFO_BYTES, text);
        return InMemoryQuorumCluster.error(ring.send(node, message));
    }

    private String extraInfo(final int node, final int of) {
        final MemorySegment response = ring.call(node, VoteQuorumMessages.GET_EXTRA_INFO, of, 0);
        final int size = Marshal.getInt(response, VoteQuorumMessages.EXTRA_INFO_SIZE);
        final int flags =
                Marshal.getInt(ring.call(node, VoteQuorumMessages.GET_INFO, of, 0), VoteQuorumMessages.INFO_FLAGS);
        assertEquals(size > 0, (flags & VoteQuorumMessages.INFO_FLAG_QDEVICE_HAS_EXTRA_INFO) != 0);
        return Marshal.getText(response, VoteQuorumMessages.EXTRA_INFO_BYTES, size);
    }

    @Test
    void shouldShareExtraInfoUntilTheDeviceIsUnregistered() {
        startCluster(2, ONE_VOTE);
        assertEquals(CsError.NOT_EXIST, setExtraInfo(1, "site", 4));
        register(1, "disk");
        assertEquals(CsError.INVALID_PARAM, setExtraInfo(1, "site", 100));
        assertEquals(CsError.INVALID_PARAM, setExtraInfo(1, "x".repeat(4097), 4097));
        assertEquals(CsError.OK, setExtraInfo(1, "site", 4));
        assertEquals(List.of("site", "site", ""), List.of(extraInfo(1, 1), extraInfo(2, 1), extraInfo(1, 2)));

        ring.start(2);
        formRing(1);
        formRing(1, 2);
        assertEquals("site", extraInfo(2, 1));
        unregister(1, "disk");
        assertEquals(List.of("", ""), List.of(extraInfo(1, 1), extraInfo(2, 1)));
    }

    /** An older libvotequorum fails at such an event, which would end corosync-qdevice. */
    @ParameterizedTest
    @CsvSource({"0, 0", "8, 1"})
    void shouldNotifyOfExtraInfoOnlyClientsThatKnowIt(final int extraFlag, final int expectedEvents) {
        startCluster(2, ONE_VOTE);
        register(1, "disk");
        final MemorySegment track = MemorySegment.ofArray(new byte[VoteQuorumMessages.TRACK_START_LENGTH]);
        RequestHeader.put(track, 0, VoteQuorumMessages.TRACK_START, VoteQuorumMessages.TRACK_START_LENGTH);
        Marshal.putInt(track, VoteQuorumMessages.TRACK_FLAGS, VoteQuorumMessages.TRACK_CHANGES_ONLY | extraFlag);
        ring.send(2, track);
        setExtraInfo(1, "site", 4);
        assertEquals(expectedEvents, ring.client(2).takeEvents().size());
    }
}
