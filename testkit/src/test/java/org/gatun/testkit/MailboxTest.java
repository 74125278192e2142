package org.gatun.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.gatun.Gatun;
import org.gatun.Member;
import org.gatun.spi.Mailbox;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class MailboxTest {
    @RegisterExtension
    final TestCluster cluster = new TestCluster(3);

    private static final class Recorder implements Mailbox.Listener {
        final List<String> events = new CopyOnWriteArrayList<>();
        final Set<Member> members = ConcurrentHashMap.newKeySet();
        volatile Mailbox mailbox;
        volatile Member farewellTo = new Member(1, 1, 1);

        @Override
        public void onOpen(final Mailbox opened) {
            mailbox = opened;
        }

        @Override
        public void onMessage(final Member from, final ByteBuffer message) {
            events.add(from + " " + UTF_8.decode(message));
        }

        @Override
        public void onChange(final List<Member> joined, final List<Member> left) {
            if (!mailbox.offer(new Member(self().nodeId(), 1, 2), new byte[0]) && mailbox.isConnected()) {
                events.add("refused in a change");
            }
            members.addAll(joined);
            left.forEach(members::remove);
        }

        @Override
        public void onDisconnect() {}

        @Override
        public void onExit(final long incarnation) {
            events.add("exit " + incarnation);
        }

        @Override
        public void onClose() {
            events.add("close " + mailbox.offer(farewellTo, "bye".getBytes(UTF_8)));
        }

        Member self() {
            return mailbox.self();
        }

        /** Returns the event that the addressee will record. */
        String send(final Recorder to, final String text) {
            assertTrue(mailbox.offer(to.self(), text.getBytes(UTF_8)));
            return self() + " " + text;
        }
    }

    private static Recorder open(final Gatun gatun) {
        final Recorder recorder = new Recorder();
        ((Mailbox.Provider) gatun).openMailbox("mail", Mailbox.Role.SERVER, recorder);
        return recorder;
    }

    private void expect(final Recorder recorder, final String... events) {
        cluster.await(() -> recorder.events.size() >= events.length);
        assertEquals(List.of(events), recorder.events);
        recorder.events.clear();
    }

    @Test
    void shouldDeliverOnlyToAddressee() {
        final Gatun process = cluster.builder(1).pollByCaller().connect();
        final Recorder sender = open(process);
        final Recorder local = open(process);
        final Recorder remote = open(cluster.connect(2));
        final Recorder bystander = open(cluster.connect(2));

        for (final Recorder to : List.of(sender, local, remote)) {
            expect(to, sender.send(to, "x".repeat(Mailbox.MAX_MESSAGE_BYTES)), sender.send(to, ""));
        }

        expect(bystander, sender.send(bystander, "first"));
    }

    @Test
    void shouldKeepAddressAcrossEngineRestart() {
        final Recorder remote = open(cluster.connect(2));
        final Recorder restarted = open(cluster.connect(1));
        final Member before = restarted.self();

        cluster.restartEngine(1);
        cluster.await(restarted.mailbox::isConnected);

        assertEquals(before, restarted.self());
        expect(remote, restarted.send(remote, "a"));
        expect(restarted, remote.send(restarted, "b"));
    }

    @Test
    void shouldReportAllMembersOfLargeGroup() {
        final Gatun process = cluster.connect(1);
        final List<Member> many =
                Stream.generate(() -> open(process).self()).limit(130).sorted().toList();
        final Recorder last = open(cluster.connect(2));
        assertEquals(Set.copyOf(many), last.members);

        cluster.crash(1);

        cluster.await(last.members::isEmpty);
    }

    @Test
    void shouldProveOnlyExitOfKilledProcess() {
        final Recorder remote = open(cluster.connect(2));
        final Recorder local = open(cluster.connect(1));
        final Gatun process = cluster.connect(1);
        final Recorder victim = open(process);
        open(cluster.connect(1)).mailbox.close();
        open(cluster.connect(3));
        cluster.restartEngine(1);
        cluster.crash(3);
        cluster.await(() -> local.mailbox.isConnected() && victim.mailbox.isConnected());
        expect(remote, victim.send(remote, "alive"));

        cluster.kill(process);

        assertTrue(victim.events.contains("close false"));
        expect(remote, "exit " + victim.self().incarnation());
        expect(local, "exit " + victim.self().incarnation());
    }

    @Test
    void shouldWorkUntilOnCloseReturns() {
        final Recorder remote = open(cluster.connect(2));
        final Gatun process = cluster.connect(1);
        final Recorder notified = open(process);
        final Recorder closed = open(process);

        closed.mailbox.close();
        notified.farewellTo = remote.self();
        process.close();

        assertTrue(notified.events.contains("close true"));
        expect(closed);
        expect(remote, notified.self() + " bye");
        assertFalse(notified.mailbox.offer(remote.self(), new byte[1]));
    }

    @Test
    void shouldRefuseOffersToHungEngineAndEndWithHost() {
        final Recorder sender = open(cluster.connect(1));

        cluster.pause(1);
        cluster.await(() -> !sender.mailbox.offer(sender.self(), new byte[Mailbox.MAX_MESSAGE_BYTES]));
        cluster.crash(1);

        assertFalse(sender.mailbox.isConnected());
        expect(sender, "close false");
    }
}
