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
}
