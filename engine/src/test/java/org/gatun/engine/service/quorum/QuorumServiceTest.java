package org.gatun.engine.service.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import org.gatun.engine.LogCapture;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.service.TestConnection;
import org.gatun.engine.service.TestNode;
import org.gatun.engine.service.TestRing;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.message.QuorumMessages;
import org.gatun.ipc.message.RequestHeader;
import org.gatun.ipc.message.ResponseHeader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the quorum service with votequorum and without a provider, for both notification models. */
final class QuorumServiceTest {
    private static final int V0 = 0;
    private static final int V1 = 1;

    private final TestRing ring = new TestRing();

    private TestNode node(final int id, final String provider) {
        final TestNode node = new TestNode(ring, id);
        if (provider != null) {
            node.config().put("quorum.provider", ConfigValue.ofString(provider));
            node.config().put("quorum.expected_votes", ConfigValue.ofU32(3));
        }
        node.manager().load(new QuorumService());
        return node;
    }

    private void formRing(final int... ids) {
        ring.install(ids);
        ring.run();
    }

    private static MemorySegment request(final int id, final int argument) {
        final boolean isLong = id == QuorumMessages.TRACK_START || id == QuorumMessages.MODEL_GET_TYPE;
        final MemorySegment message =
                MemorySegment.ofArray(new byte[isLong ? QuorumMessages.ARGUMENT_REQUEST_LENGTH : RequestHeader.LENGTH]);
        RequestHeader.put(message, 0, id, (int) message.byteSize());
        if (isLong) {
            Marshal.putInt(message, QuorumMessages.ARGUMENT, argument);
        }
        return message;
    }

    private static TestConnection connect(final TestNode node, final int model) {
        final TestConnection client = node.connect(QuorumService.ID, 100);
        if (model == V1) {
            assertEquals(
                    CsError.OK, error(node.call(QuorumService.ID, client, request(QuorumMessages.MODEL_GET_TYPE, V1))));
        }
        return client;
    }

    private static CsError track(final TestNode node, final TestConnection client, final int flags) {
        return error(node.call(QuorumService.ID, client, request(QuorumMessages.TRACK_START, flags)));
    }

    private static CsError error(final MemorySegment response) {
        return CsError.of(ResponseHeader.error(response, 0));
    }

    private static int result(final TestNode node, final TestConnection client, final int request, final int argument) {
        return Marshal.getInt(node.call(QuorumService.ID, client, request(request, argument)), QuorumMessages.RESULT);
    }

    private static List<Integer> ids(final MemorySegment event, final long at, final long count) {
        final List<Integer> ids = new ArrayList<>();
        for (long i = 0; i < count; i++) {
            ids.add(Marshal.getInt(event, at + 4 * i));
        }
        return ids;
    }

    /** Removes the received events and returns them as text, including their ring ids. */
    private static List<String> take(final TestConnection client) {
        final List<String> descriptions = new ArrayList<>();
        for (final MemorySegment e : client.takeEvents()) {
            final int id = Marshal.getInt(e, 0);
            assertEquals(e.byteSize(), Marshal.getInt(e, 8), "length in the header");
            descriptions.add(
                    switch (id) {
                        case QuorumMessages.NOTIFICATION_EVENT ->
                            "v0 " + Marshal.getInt(e, QuorumMessages.NOTIFICATION_QUORATE)
                                    + ' '
                                    + ids(
                                            e,
                                            QuorumMessages.NOTIFICATION_NODES,
                                            Marshal.getInt(e, QuorumMessages.NOTIFICATION_COUNT))
                                    + " seq "
                                    + Marshal.getLong(e, QuorumMessages.NOTIFICATION_RING_SEQ);
                        case QuorumMessages.QUORUM_EVENT ->
                            "v1 " + Marshal.getInt(e, QuorumMessages.QUORUM_QUORATE) + ' '
                                    + ids(
                                            e,
                                            QuorumMessages.QUORUM_NODES,
                                            Marshal.getInt(e, QuorumMessages.QUORUM_COUNT))
                                    + " ring "
                                    + Marshal.getInt(e, QuorumMessages.QUORUM_RING) + '.'
                                    + Marshal.getLong(e, QuorumMessages.QUORUM_RING + 8);
                        case QuorumMessages.NODELIST_EVENT -> {
                            final int members = Marshal.getInt(e, QuorumMessages.NODELIST_MEMBERS);
                            final int joined = Marshal.getInt(e, QuorumMessages.NODELIST_JOINED);
                            final int left = Marshal.getInt(e, QuorumMessages.NODELIST_LEFT);
                            yield "nodes " + ids(e, QuorumMessages.NODELIST_NODES, members) + " joined "
                                    + ids(e, QuorumMessages.NODELIST_NODES + 4L * members, joined) + " left "
                                    + ids(e, QuorumMessages.NODELIST_NODES + 4L * (members + joined), left) + " ring "
                                    + Marshal.getInt(e, QuorumMessages.NODELIST_RING) + '.'
                                    + Marshal.getLong(e, QuorumMessages.NODELIST_RING + 8);
                        }
                        default -> "event " + id;
                    });
        }
        return descriptions;
    }

    private TestNode threeNodes() {
        final TestNode first = node(1, "corosync_votequorum");
        node(2, "corosync_votequorum");
        node(3, "corosync_votequorum");
        formRing(1, 2, 3);
        return first;
    }

    @Test
    void shouldNotifyModelV0TrackersOfQuorumStateForEachRing() {
        final TestNode node = threeNodes();
        final TestConnection client = connect(node, V0);
        assertEquals(CsError.OK, track(node, client, QuorumMessages.TRACK_CHANGES));
        assertEquals(List.of("event 3", "response"), client.order());
        assertEquals(List.of("v0 1 [1, 2, 3] seq 4"), take(client));
        formRing(1, 2);
        formRing(1);
        assertEquals(List.of("v0 1 [1, 2] seq 8", "v0 0 [1] seq 12"), take(client));
    }

    @Test
    void shouldSendNodelistBeforeQuorumStateToModelV1Trackers() {
        final TestNode node = threeNodes();
        final TestConnection client = connect(node, V1);
        assertEquals(CsError.OK, track(node, client, QuorumMessages.TRACK_CURRENT | QuorumMessages.TRACK_CHANGES));
        assertEquals(List.of("event 7", "event 6", "response"), client.order().subList(1, 4));
        assertEquals(List.of("nodes [1, 2, 3] joined [] left [] ring 1.4", "v1 1 [1, 2, 3] ring 1.4"), take(client));
        formRing(1, 2);
        assertEquals(List.of("nodes [1, 2] joined [] left [3] ring 1.8", "v1 1 [1, 2] ring 1.8"), take(client));
        node(2, "corosync_votequorum");
        formRing(1, 2);
        assertEquals(List.of("nodes [1, 2] joined [2] left [2] ring 1.12", "v1 1 [1, 2] ring 1.12"), take(client));
        formRing(1);
        assertEquals(List.of("nodes [1] joined [] left [2] ring 1.16", "v1 0 [1] ring 1.16"), take(client));
    }

    @Test
    void shouldReportPreviousRingIdInQuorumStateDuringSynchronisation() {
        final TestNode node = threeNodes();
        final TestConnection client = connect(node, V1);
        ring.install(1);
        assertEquals(CsError.OK, track(node, client, QuorumMessages.TRACK_CHANGES));
        assertEquals(List.of("nodes [1] joined [] left [] ring 1.8", "v1 1 [1, 2, 3] ring 1.4"), take(client));
        ring.run();
        assertEquals(List.of("nodes [1] joined [] left [2, 3] ring 1.8", "v1 0 [1] ring 1.8"), take(client));
    }

    @ParameterizedTest
    @ValueSource(ints = {V0, V1})
    void shouldNotifyTrackersAccordingToTheirFlags(final int model) {
        final TestNode node = threeNodes();
        final TestConnection once = connect(node, model);
        final TestConnection changes = connect(node, model);
        assertEquals(CsError.OK, track(node, once, QuorumMessages.TRACK_CURRENT));
        assertEquals(CsError.OK, track(node, changes, QuorumMessages.TRACK_CHANGES_ONLY));
        assertEquals(1 + model, take(once).size());
        assertEquals(List.of(), take(changes));
        formRing(1, 2);
        assertEquals(List.of(), take(once));
        assertEquals(1 + model, take(changes).size());
        assertEquals(CsError.EXIST, track(node, changes, QuorumMessages.TRACK_CURRENT));
        assertEquals(1 + model, take(changes).size(), "the current state is sent despite the error");
        assertEquals(CsError.OK, error(node.call(QuorumService.ID, changes, request(QuorumMessages.TRACK_STOP, 0))));
        assertEquals(CsError.OK, error(node.call(QuorumService.ID, changes, request(QuorumMessages.TRACK_STOP, 0))));
        formRing(1, 2, 3);
        assertEquals(List.of(), take(changes));
    }

    @Test
    void shouldReturnQuorateFlagAndProviderType() {
        final TestNode node = threeNodes();
        final TestConnection client = connect(node, V0);
        assertEquals(1, result(node, client, QuorumMessages.GET_QUORATE, 0));
        assertEquals(1, result(node, client, QuorumMessages.GET_TYPE, 0));
        formRing(1);
        assertEquals(0, result(node, client, QuorumMessages.GET_QUORATE, 0));
    }

    @Test
    void shouldRejectUnknownModelAndKeepCurrentOne() {
        final TestNode node = threeNodes();
        final TestConnection client = connect(node, V0);
        assertEquals(
                CsError.INVALID_PARAM,
                error(node.call(QuorumService.ID, client, request(QuorumMessages.MODEL_GET_TYPE, 2))));
        assertEquals(CsError.OK, track(node, client, QuorumMessages.TRACK_CURRENT));
        assertEquals(List.of("v0 1 [1, 2, 3] seq 4"), take(client));
    }

    @Test
    void shouldBeQuorateAndSilentWithoutAProvider() {
        final TestNode node = node(1, null);
        formRing(1);
        final TestConnection client = connect(node, V0);
        assertEquals(1, result(node, client, QuorumMessages.GET_QUORATE, 0));
        assertEquals(0, result(node, client, QuorumMessages.GET_TYPE, 0));
        assertEquals(CsError.OK, track(node, client, QuorumMessages.TRACK_CHANGES));
        assertEquals(List.of("v0 1 [] seq 0"), take(client));
        node(2, null);
        formRing(1, 2);
        assertEquals(List.of(), take(client));
    }

    @Test
    void shouldLogMembersWithIdAndFields() {
        node(1, "corosync_votequorum");
        try (LogCapture log = new LogCapture("QUORUM")) {
            formRing(1);
            assertEquals(
                    List.of("members count=1 members=1", "members count=1 joined=1", "members count=1 members=1"),
                    log.takeIds());
        }
    }
}
