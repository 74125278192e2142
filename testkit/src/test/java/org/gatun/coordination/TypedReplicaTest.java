package org.gatun.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.gatun.GatunException;
import org.gatun.ReplicaOptions;
import org.gatun.ipc.api.CsError;
import org.gatun.testkit.TestCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Also tests the test kit's disk faults, because the tests of that module may not load RocksDB. */
@Timeout(60)
class TypedReplicaTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @RegisterExtension
    final TestCluster cluster = new TestCluster(3);

    private record Append(String word) {}

    private record Words(List<String> words) {}

    private static final class Journal implements TypedStateMachine<Append, Words, Words> {
        private List<String> words = new ArrayList<>();

        @Override
        public Words apply(final long index, final Append command) {
            words.add(command.word());
            return snapshot();
        }

        @Override
        public Words snapshot() {
            return new Words(words);
        }

        @Override
        public void restore(final Words snapshot) {
            words = new ArrayList<>(snapshot.words());
        }
    }

    private TypedReplica<Append, Words> start(final int node, final ReplicaOptions options) {
        final Codec<Words> words = Codec.json(Words.class);
        return TypedReplica.start(
                cluster.connect(node), "journal", new Journal(), options, Codec.json(Append.class), words, words);
    }

    private TypedReplica<Append, Words> start(final int node, final Path directory) {
        return start(node, ReplicaOptions.defaults().withDirectory(directory.resolve("node" + node)));
    }

    private List<TypedReplica<Append, Words>> startAll(final Path directory) {
        final List<TypedReplica<Append, Words>> all = IntStream.rangeClosed(1, 3)
                .mapToObj(node -> start(node, directory))
                .toList();
        all.forEach(journal -> journal.replica().initialize());
        return all;
    }

    private List<TypedReplica<Append, Words>> startInMemory() {
        return IntStream.rangeClosed(1, 3)
                .mapToObj(node -> start(node, ReplicaOptions.defaults()))
                .toList();
    }

    private static List<String> append(final TypedReplica<Append, Words> journal, final String word) {
        return journal.submit(new Append(word)).words();
    }

    @Test
    void shouldFailOnlyTheCommandThatCannotBeDecoded() {
        final List<TypedReplica<Append, Words>> all = startInMemory();
        final TypedReplica<Append, Words> journal = all.getFirst();
        journal.replica().initialize();
        final CompletableFuture<Words> before = journal.submitAsync(new Append("a"));
        final GatunException failure =
                assertThrows(GatunException.class, () -> journal.replica().submit("{\"wort\":\"b\"}"));
        assertEquals(CsError.FAILED_OPERATION, failure.error());
        assertTrue(failure.toString().matches("(?s).*cannot decode the command.*\"wort\".*"), failure::toString);
        assertEquals(List.of("a"), before.join().words());
        assertEquals(List.of("a", "c"), append(all.getLast(), "c"));
    }

    @Test
    void shouldRestoreSnapshot(@TempDir final Path directory) throws IOException {
        final TypedReplica<Append, Words> journal = startInMemory().getFirst();
        journal.replica().initialize();
        append(journal, "a");
        journal.replica().backup(directory.resolve("backup"), TIMEOUT);
        IntStream.rangeClosed(1, 3).forEach(cluster::restart);
        final List<TypedReplica<Append, Words>> all = startInMemory();
        all.getFirst().replica().recoverFromBackup(directory.resolve("backup"), TIMEOUT);
        assertEquals(List.of("a", "b"), append(all.getLast(), "b"));
    }

    @Test
    void shouldCommitOnlyWhenMajorityOfDisksWork(@TempDir final Path directory) {
        final TypedReplica<Append, Words> journal = startAll(directory).getFirst();
        cluster.hangDisk(3);
        assertEquals(List.of("a"), append(journal, "a"));
        cluster.hangDisk(2);
        final CompletableFuture<Words> result = journal.submitAsync(new Append("b"));
        assertTimesOut(journal, "c");
        assertFalse(result.isDone());
        cluster.repairDisk(3);
        assertEquals(List.of("a", "b"), result.join().words());
        // Otherwise the replica fails at the end, and may still write while its directory is deleted.
        cluster.repairDisk(2);
    }

    @Test
    void shouldLoseUnsyncedWritesInCrash(@TempDir final Path directory) {
        final TypedReplica<Append, Words> journal = startAll(directory).getFirst();
        append(journal, "synced");
        IntStream.rangeClosed(1, 3).forEach(cluster::hangDisk);
        assertTimesOut(journal, "lost");
        IntStream.rangeClosed(1, 3).forEach(cluster::restart);
        assertEquals(List.of("synced", "next"), append(startAll(directory).getFirst(), "next"));
    }

    private static void assertTimesOut(final TypedReplica<Append, Words> journal, final String word) {
        final GatunException failure =
                assertThrows(GatunException.class, () -> journal.submit(new Append(word), Duration.ofMillis(200)));
        assertEquals(CsError.TIMEOUT, failure.error());
    }

    @Test
    void shouldStopReplicaUntilItsDiskIsRepaired(@TempDir final Path directory) {
        final List<TypedReplica<Append, Words>> all = startAll(directory);
        cluster.failDisk(3);
        append(all.getFirst(), "a");
        final GatunException failure =
                assertThrows(GatunException.class, () -> all.getLast().replica().awaitClosed());
        assertTrue(failure.toString().contains("No space left on device"), failure::toString);
        cluster.restart(3);
        final GatunException refusal = assertThrows(GatunException.class, () -> start(3, directory));
        assertTrue(refusal.toString().contains("No space left on device"), refusal::toString);
        cluster.repairDisk(3);
        assertEquals(List.of("a", "b"), append(start(3, directory), "b"));
    }
}
