package org.gatun.engine.totem.srp;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.gatun.engine.FrozenFrames;
import org.gatun.engine.totem.ExitNotice;
import org.gatun.engine.totem.GroupName;
import org.gatun.engine.totem.ProtocolExtension;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.TotemGroupListener;
import org.gatun.engine.totem.srp.unicast.ReportExchange;
import org.gatun.engine.totem.srp.wire.CommitToken;
import org.gatun.engine.totem.srp.wire.ExtensionEnvelope;
import org.gatun.engine.totem.srp.wire.Frame;
import org.gatun.engine.totem.srp.wire.JoinMessage;
import org.gatun.engine.totem.srp.wire.LinkStateAdvertisement;
import org.gatun.engine.totem.srp.wire.McastMessage;
import org.gatun.engine.totem.srp.wire.MergeDetectMessage;
import org.gatun.engine.totem.srp.wire.OrfToken;
import org.gatun.engine.totem.srp.wire.ReservationTable;
import org.gatun.engine.totem.srp.wire.TotemHeader;
import org.gatun.sim.cluster.RingSettings;
import org.gatun.sim.cluster.ScriptedNode;
import org.gatun.sim.cluster.ScriptedRing;
import org.gatun.sim.cluster.ScriptedRing.Sent;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that Gatun's extensions of Totem keep the formats of release 1.0. A ring sends each kind of frame, and acts on it.
 * Frames whose content depends on timers are decoded and encoded again. The ring must send all others byte for byte.
 */
final class FrozenTotemFramesTest {
    private static final Set<String> TIMED = Set.of(
            "join",
            "merge-detect",
            "commit-token",
            "token",
            "parked-token",
            "probe",
            "late-token",
            "relaying-merge-detect");
    private static final int NODES = 6;
    private static final int DATAGRAM_LENGTH = 200;

    private final Map<String, Integer> envelopeTypes = FrozenFrames.constants(ExtensionEnvelope.class, int.class);
    private final ScriptedRing cluster = new ScriptedRing(NODES, RingSettings.ofThreeNodes());
    private final Map<String, byte[]> sent = new HashMap<>();
    private final List<String> received = new ArrayList<>();

    FrozenTotemFramesTest() {
        envelopeTypes.keySet().removeIf(name -> name.matches("NONE|MAGIC|VERSION|.*BODY|.*LENGTH"));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void shouldKeepTheFormatOfEveryExtension() throws IOException {
        cluster.datagramLength = DATAGRAM_LENGTH;
        form(1, 2, 3, 4);
        sendMessages();
        sendSegments();
        exchangeReportsAndDatagrams();
        exchangeCredit();
        form(5, 6);
        sendInLargeRing();
        restartAfterExit();
        relaySkips();
        isolate();

        final FrozenFrames frozen = new FrozenFrames("totem.txt", sent, this::describe);
        frozen.assertSentExcept(TIMED);
        envelopeTypes.keySet().forEach(frozen::assertCovers);
        Stream.of(ProtocolExtension.values()).map(Enum::name).forEach(frozen::assertCovers);
    }

    private void form(final int... ids) {
        cluster.form(ids);
        IntStream.rangeClosed(1, ids[ids.length - 1])
                .forEach(id -> cluster.node(id).ring.updateQuorumRule(new FencingDeadlineTest.Majority(NODES, 0)));
        cluster.run(100);
        cluster.nodes.forEach(ScriptedNode::takeEvents);
        cluster.wire.clear();
    }

    /** Keeps the first matching frame since the record was cleared. */
    private void keep(final String name, final Predicate<Sent> matches) {
        sent.put(
                name,
                cluster.wire.stream()
                        .filter(matches)
                        .findFirst()
                        .orElseThrow(() -> new AssertionError("the ring has sent no " + name))
                        .bytes());
    }

    private void keepEnvelope(final String name, final int type) {
        keep(name, frame -> envelopeType(frame.bytes()) == type);
    }

    private void keepMcast(final String name, final int flag) {
        keep(name, frame -> frame.type() == TotemHeader.MCAST && McastMessage.hasFlag(wrap(frame.bytes()), flag));
    }

    private static int envelopeType(final byte[] bytes) {
        return wrap(bytes).type() == TotemHeader.HOLD_CANCEL
                ? ExtensionEnvelope.frameType(wrap(bytes))
                : ExtensionEnvelope.NONE;
    }

    private void sendMessages() {
        for (final int sender : new int[] {2, 3, 2, 3, 3}) {
            cluster.node(sender).send(70 + sender);
            cluster.run(20);
        }
        cluster.node(4).sendSafe(74);
        cluster.run(500);
        assertEquals(
                List.of("2:72", "3:73", "2:72", "3:73", "3:73", "4:74"),
                cluster.node(1).takeEvents());
        keepEnvelope("reservation-request", ExtensionEnvelope.RESERVATION_REQUEST);
        keepEnvelope("reservation-grant", ExtensionEnvelope.RESERVATION_GRANT);
        keepMcast("uniform-mcast", McastMessage.ACKNOWLEDGE_TO_ALL);
        keepMcast("safe-mcast", McastMessage.SAFE);
        keep("skip", Sent::isSkip);
        keep("merge-detect", frame -> frame.type() == TotemHeader.MERGE_DETECT);
        keep("token", frame -> frame.type() == TotemHeader.ORF_TOKEN && frame.orfToken().rotations > 0);
        keep(
                "parked-token",
                frame -> frame.type() == TotemHeader.ORF_TOKEN
                        && frame.orfToken().parked
                        && frame.orfToken().rotationUs > 0
                        && frame.orfToken().reservations.ownerCount(0) > 1);
    }

    private void sendSegments() {
        final byte[] payload = new byte[6 * DATAGRAM_LENGTH];
        Arrays.fill(payload, (byte) 0x5a);
        cluster.loss = hop -> hop.to().id == 3 && hop.bytes().length > DATAGRAM_LENGTH;
        cluster.node(2).sendBytes(payload);
        cluster.run(500);
        cluster.loss = hop -> false;
        assertArrayEquals(payload, cluster.node(3).payloads.getLast());
        // The first has position 0.
        keepEnvelope("segment", ExtensionEnvelope.SEGMENT);
        keep(
                "segment",
                frame -> envelopeType(frame.bytes()) == ExtensionEnvelope.SEGMENT
                        && !Arrays.equals(frame.bytes(), sent.get("segment")));
    }

    private void exchangeReportsAndDatagrams() {
        cluster.node(2).ring.exchangeJournal(new Application("history"));
        cluster.node(2).ring.exchangeLinks(new Application("links"));
        cluster.node(2).ring.exchangeHealth(new Application("health"));
        cluster.loss = hop -> hop.to().id > 2 && envelopeType(hop.bytes()) != ExtensionEnvelope.NONE;
        cluster.node(1).ring.exchangeDatagrams(new Application(""));
        cluster.node(1).ring.exchangeJournal(new Application("")).request();
        cluster.node(1).ring.exchangeLinks(new Application("")).request();
        cluster.node(1).ring.exchangeHealth(new Application("")).request();
        cluster.run(10);
        cluster.loss = hop -> false;
        final MemorySegment text = MemorySegment.ofArray("headbody".getBytes(US_ASCII));
        cluster.node(3).ring.exchangeDatagrams(new Application("")).send(1, text, 4, text, 4, 4);
        cluster.run(10);
        assertEquals(List.of("2 history", "2 links", "2 health", "3 headbody"), received);
        keepEnvelope("journal-request", ExtensionEnvelope.JOURNAL_REQUEST);
        keepEnvelope("journal-reply", ExtensionEnvelope.JOURNAL_REPLY);
        keepEnvelope("links-request", ExtensionEnvelope.LINKS_REQUEST);
        keepEnvelope("links-reply", ExtensionEnvelope.LINKS_REPLY);
        keepEnvelope("health-request", ExtensionEnvelope.HEALTH_REQUEST);
        keepEnvelope("health-reply", ExtensionEnvelope.HEALTH_REPLY);
        keepEnvelope("datagram", ExtensionEnvelope.DATAGRAM);
    }

    /** The id of a request depends on the clock, so a fixed one is injected. */
    private void exchangeCredit() {
        final byte[] request = new byte[ExtensionEnvelope.BODY + Long.BYTES];
        final Frame frame = new Frame(MemorySegment.ofArray(request));
        ExtensionEnvelope.beginFrame(frame, 2, ExtensionEnvelope.CREDIT_REQUEST);
        frame.putLong(ExtensionEnvelope.BODY, 0x0102030405060708L);
        cluster.node(1).inject(request);
        sent.put("credit-request", request);
        keepEnvelope("credit-grant", ExtensionEnvelope.CREDIT_GRANT);
    }

    /** With more than five members, the sender collects the acknowledgements. */
    private void sendInLargeRing() {
        for (int i = 0; i < 3; i++) {
            cluster.wire.clear();
            cluster.node(5).send(75);
            cluster.run(20);
        }
        assertEquals(List.of("5:75", "5:75", "5:75"), cluster.node(1).takeEvents());
        keepMcast("collected-mcast", McastMessage.ACKNOWLEDGE_TO_SENDER);
        keepEnvelope("acknowledgement", ExtensionEnvelope.ACKNOWLEDGEMENT);
    }

    private void restartAfterExit() {
        final byte[] notice = cluster.node(NODES).exitNotice.text().getBytes(US_ASCII);
        sent.put("exit-notice", notice);
        cluster.node(NODES).kill();
        IntStream.range(1, NODES).forEach(id -> cluster.node(id).inject(notice));
        cluster.runUntil("an exclusion", 1000, all -> all.node(1).operational(1, 2, 3, 4, 5));
        keep(
                "join",
                frame -> frame.type() == TotemHeader.JOIN && frame.join().failed.size() > 0);
        cluster.node(NODES).start();
        cluster.run(1000);
        keep("commit-token", frame -> frame.type() == TotemHeader.COMMIT_TOKEN && frame.commitToken().index == NODES);
    }

    /** Node 6 answers late. */
    private void relaySkips() {
        form(NODES);
        cluster.queueingNs = (to, _) -> to.id == NODES ? 5 * ScriptedRing.MS : 0;
        for (final int sender : new int[] {2, 3, 4, 2, 3, 4, 4}) {
            cluster.node(sender).send(80 + sender);
            cluster.run(50);
        }
        cluster.run(500);
        cluster.queueingNs = (_, _) -> 0;
        keep(
                "relaying-acknowledgement",
                frame -> frame.to() == 0
                        && envelopeType(frame.bytes()) == ExtensionEnvelope.ACKNOWLEDGEMENT
                        && frame.bytes().length > sent.get("acknowledgement").length);
        keep("late-token", frame -> frame.type() == TotemHeader.ORF_TOKEN && frame.orfToken().late != 0);
        keep("relaying-merge-detect", frame -> frame.type() == TotemHeader.MERGE_DETECT);
    }

    private void isolate() {
        cluster.wire.clear();
        cluster.loss = hop -> hop.to().id == 4 || hop.from() == 4;
        cluster.run(60_000);
        assertTrue(cluster.node(1).operational(1, 2, 3, 5, 6));
        keep(
                "probe",
                frame -> envelopeType(frame.bytes()) == ExtensionEnvelope.PROBE
                        && advertisements(wrap(frame.bytes())).getFirst().hasTimedOutAMember());
        keepEnvelope("beacon", ExtensionEnvelope.BEACON);
    }

    private static Frame wrap(final byte[] bytes) {
        return new Frame().wrap(MemorySegment.ofArray(bytes), 0, bytes.length);
    }

    /** Decodes a frame. If it is {@link #TIMED}, also asserts that encoding it gives the same bytes. */
    private String describe(final String name, final byte[] bytes) {
        if (ExitNotice.matches(MemorySegment.ofArray(bytes), 0, bytes.length)) {
            return "exit notice for commitment "
                    + HexFormat.of().formatHex(new ExitNotice.Hasher().commitmentOf(MemorySegment.ofArray(bytes), 0));
        }
        final Frame frame = wrap(bytes);
        assertTrue(frame.isValid(), name);
        final byte[] copy = new byte[bytes.length];
        final String meaning = switch (frame.type()) {
            case TotemHeader.JOIN -> join(frame, wrap(copy));
            case TotemHeader.MERGE_DETECT -> mergeDetect(frame, wrap(copy));
            case TotemHeader.COMMIT_TOKEN -> commitToken(frame, wrap(copy));
            case TotemHeader.ORF_TOKEN -> token(frame, wrap(copy));
            case TotemHeader.MCAST -> mcast(frame);
            default -> envelope(frame, wrap(copy));
        };
        if (TIMED.contains(name)) {
            assertArrayEquals(bytes, copy, name);
        }
        return "node " + frame.nodeId() + ": " + meaning;
    }

    private static String capabilities(final int mask) {
        return "CAPABILITIES "
                + Stream.of(ProtocolExtension.values())
                        .filter(extension -> extension.isIn(mask))
                        .map(Enum::name)
                        .sorted()
                        .toList();
    }

    private static String join(final Frame frame, final Frame copy) {
        final JoinMessage join = new JoinMessage();
        assertTrue(join.decode(frame));
        final int end = join.leave
                ? JoinMessage.encodeLeave(copy, join.systemFrom, join.ringSeq, join.proc, join.failed)
                : JoinMessage.encode(copy, join.systemFrom, join.ringSeq, join.proc, join.failed);
        ExtensionEnvelope.appendCapabilities(copy, end, join.capabilities);
        return "nodes=%s failed=%s %s".formatted(join.proc, join.failed, capabilities(join.capabilities));
    }

    private static String mergeDetect(final Frame frame, final Frame copy) {
        final int mask = ExtensionEnvelope.capabilities(frame, MergeDetectMessage.LENGTH);
        final int end = MergeDetectMessage.encode(
                copy,
                frame.nodeId(),
                frame.getInt(MergeDetectMessage.RING_ID),
                frame.getLong(MergeDetectMessage.RING_SEQ));
        ExtensionEnvelope.appendCapabilities(copy, end, mask);
        return capabilities(mask);
    }

    private static String commitToken(final Frame frame, final Frame copy) {
        final CommitToken token = new CommitToken();
        assertTrue(token.decode(frame));
        token.encode(copy, frame.nodeId());
        final int count = token.members.size();
        return "members=%s %s commitments=%s quorateSeq=%s unconfirmedSeq=%s usesLinkState=%s"
                .formatted(
                        token.members,
                        capabilities(token.capabilities),
                        HexFormat.of().formatHex(token.commitments, 0, count * ExitNotice.COMMITMENT_LENGTH),
                        Arrays.toString(Arrays.copyOf(token.quorateSeq, count)),
                        Arrays.toString(Arrays.copyOf(token.unconfirmedSeq, count)),
                        token.usesLinkState);
    }

    private static String token(final Frame frame, final Frame copy) {
        final OrfToken token = new OrfToken(copy.segment());
        assertTrue(token.decode(frame));
        token.encode(frame.nodeId());
        return "TOKEN seq=%d parked=%s rotations=%d delays=%d confirmed=%d rotationUs=%d reservations=%s"
                        .formatted(
                                token.seq,
                                token.parked,
                                token.rotations,
                                token.delays,
                                token.confirmed,
                                token.rotationUs,
                                reservations(token.reservations))
                + (token.late == 0 ? "" : " late=" + token.late);
    }

    private static List<String> reservations(final ReservationTable table) {
        return IntStream.range(0, table.size())
                .mapToObj(entry -> table.first(entry) + ".." + table.last(entry) + " for "
                        + IntStream.range(0, table.ownerCount(entry))
                                .mapToObj(position -> table.owner(entry, position))
                                .toList())
                .toList();
    }

    private static String mcast(final Frame frame) {
        final String kind = McastMessage.isSkip(frame)
                ? "skip stride=%d count=%d held=%d"
                        .formatted(
                                McastMessage.skipStride(frame),
                                McastMessage.skipCount(frame),
                                McastMessage.senderHeld(frame))
                : "safe=%s owed=%s uniform=%s dependency=%d"
                        .formatted(
                                McastMessage.isSafe(frame),
                                McastMessage.isOwed(frame),
                                McastMessage.isUniform(frame),
                                McastMessage.dependency(frame));
        return "seq=%d senderAru=%d %s".formatted(McastMessage.seq(frame), McastMessage.senderAru(frame), kind);
    }

    /** The bodies that are not described have no decoder apart from their handler. */
    private String envelope(final Frame frame, final Frame copy) {
        final int type = ExtensionEnvelope.frameType(frame);
        final List<String> parts = new ArrayList<>(List.of(FrozenFrames.nameOf(envelopeTypes, type)));
        if (type == ExtensionEnvelope.RESERVATION_GRANT) {
            final ReservationTable table = new ReservationTable();
            table.decode(frame, ExtensionEnvelope.RING_BODY);
            parts.addAll(reservations(table));
        } else if (type == ExtensionEnvelope.PROBE) {
            ExtensionEnvelope.beginFrame(copy, frame.nodeId(), type);
            copy.putInt(ExtensionEnvelope.BODY, frame.getInt(ExtensionEnvelope.BODY));
            int at = ExtensionEnvelope.BODY + Integer.BYTES;
            for (final LinkStateAdvertisement advertisement : advertisements(frame)) {
                at = advertisement.encode(copy, at);
                parts.add(links(advertisement));
            }
        }
        return String.join(" ", parts);
    }

    private static List<LinkStateAdvertisement> advertisements(final Frame probe) {
        final List<LinkStateAdvertisement> all = new ArrayList<>();
        for (int at = ExtensionEnvelope.BODY + Integer.BYTES;
                at < probe.length();
                at += all.getLast().length()) {
            all.add(LinkStateAdvertisement.decode(probe, at));
        }
        return all;
    }

    private static String links(final LinkStateAdvertisement from) {
        return "origin=%d incarnation=%d sequence=%d ringSeq=%d links=%s"
                .formatted(
                        from.origin(),
                        from.incarnation(),
                        from.sequence(),
                        from.ringSeq(),
                        from.nodeIds()
                                .mapToObj(id -> id + " " + from.status(id)
                                        + (from.has(id, LinkStateAdvertisement.MEMBER) ? " member" : "")
                                        + (from.has(id, LinkStateAdvertisement.GATHERING) ? " gathering" : "")
                                        + (from.has(id, LinkStateAdvertisement.SILENCE_TIMEOUT) ? " silence" : "")
                                        + (from.has(id, LinkStateAdvertisement.LOSS_TIMEOUT) ? " loss" : ""))
                                .toList());
    }

    /** Supplies a report, and records the reports and datagrams that arrive. */
    private final class Application implements ReportExchange.Listener, TotemGroupListener {
        private final String report;

        Application(final String report) {
            this.report = report;
        }

        @Override
        public byte[] localReport() {
            return report.getBytes(US_ASCII);
        }

        @Override
        public void onReport(final int nodeId, final byte[] bytes, final long validNs) {
            received.add(nodeId + " " + new String(bytes, US_ASCII));
        }

        @Override
        public void onDatagram(final int nodeId, final MemorySegment datagram, final long offset, final int length) {
            onReport(nodeId, datagram.asSlice(offset, length).toArray(ValueLayout.JAVA_BYTE), 0);
        }

        @Override
        public void onDeliver(
                final GroupName group,
                final int nodeId,
                final MemorySegment message,
                final long offset,
                final int length,
                final boolean foreignOrder) {}

        @Override
        public void onConfigurationChange(
                final boolean transitional,
                final RingId ringId,
                final int[] members,
                final int[] left,
                final int[] joined) {}

        @Override
        public void onUnconfirmedMessages() {}

        @Override
        public void onTokenSent() {}
    }
}
