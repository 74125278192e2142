package org.gatun.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.gatun.GatunException;
import org.gatun.coordination.Candidacy;
import org.gatun.coordination.Codec;
import org.gatun.coordination.DistributedMap;
import org.gatun.coordination.Entry;
import org.gatun.coordination.Listing;
import org.gatun.coordination.LockGrant;
import org.gatun.coordination.SessionEndedException;
import org.gatun.coordination.Store;
import org.gatun.coordination.StoreSession;
import org.gatun.coordination.StoreWatch;
import org.gatun.coordination.Write;
import org.gatun.testkit.TestCluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the examples of {@code docs/STORE.md}. {@code DocumentationTest} checks that the page has the same text. */
@Timeout(60)
class StoreGuideTest {
    @RegisterExtension
    static final TestCluster cluster = new TestCluster(3).withStore("jobs", Duration.ofMinutes(1));

    @RegisterExtension
    final PrintedLines output = new PrintedLines();

    private final Store store = Store.open(cluster.connect(1), "jobs");

    @AfterEach
    void closeStore() {
        cluster.heal();
        store.close();
    }

    @Test
    void shouldReadWhatItHasWritten() {
        store.put("greeting", "hello".getBytes(UTF_8));
        Entry entry = store.get("greeting").orElseThrow();
        System.out.println(new String(entry.value(), UTF_8)); // hello
        store.delete("greeting");
        System.out.println(store.get("greeting").isPresent()); // false

        assertEquals(List.of("hello", "false"), output.lines());
    }

    @Test
    void shouldKeepRecordsInMap() {
        record Buyer(String name, String city) {}
        DistributedMap<Buyer> buyers = store.map("buyers", Codec.json(Buyer.class));
        long order = store.counter("orders").incrementAndGet();
        buyers.put("order-" + order, new Buyer("Ada", "London"));
        System.out.println(buyers.toMap()); // {order-1=Buyer[name=Ada, city=London]}

        assertEquals(List.of("{order-1=Buyer[name=Ada, city=London]}"), output.lines());
    }

    @Test
    void shouldTimeOutInMinority() {
        cluster.partition(1);

        try {
            store.withTimeout(Duration.ofSeconds(1)).put("mode", "open".getBytes(UTF_8));
            System.out.println("written");
        } catch (GatunException e) {
            System.out.println(e.error()); // TIMEOUT without a majority; getMessage() has the cause
        }

        assertEquals(List.of("TIMEOUT"), output.lines());
    }

    @Test
    void shouldRefuseSecondHolder() throws InterruptedException {
        try (LockGrant grant = store.lock("stock").acquire()) {
            System.out.println(grant.isHeld()); // true
            Optional<LockGrant> second = store.lock("stock").tryAcquire(Duration.ofMillis(100));
            System.out.println(second.isPresent()); // false
        }

        assertEquals(List.of("true", "false"), output.lines());
    }

    @Test
    void shouldRunJobUntilCandidacyIsClosed() throws InterruptedException {
        Candidacy billing = store.election("billing").start(grant -> {
            while (true) {
                long invoice = store.whileHeld(grant).counter("invoices").incrementAndGet();
                System.out.println("sending invoice " + invoice);
                Thread.sleep(1000); // throws InterruptedException when the job must stop
            }
        });
        while (store.counter("invoices").get() < 2) { // your service would do its other work here
            Thread.sleep(100);
        }
        billing.close(); // at shutdown: stops the job, and lets the next process lead

        assertEquals("sending invoice 1", output.lines().getFirst());
        assertTrue(store.election("billing").leader().isEmpty());
    }

    @Test
    void shouldRefuseWriteOfFormerHolder() throws InterruptedException {
        LockGrant grant = store.lock("prices").acquire();
        Store fenced = store.whileHeld(grant);
        fenced.put("price", "10".getBytes(UTF_8));
        grant.close(); // losing the lock has the same effect
        try {
            fenced.put("price", "12".getBytes(UTF_8));
        } catch (SessionEndedException e) {
            System.out.println("refused"); // refused
        }

        assertEquals(List.of("refused"), output.lines());
    }

    @Test
    void shouldRefuseWriteWithOldRevision() {
        long seen = store.put("config", "a".getBytes(UTF_8));
        long first = store.write(Write.put("config", "b".getBytes(UTF_8)).ifRevision(seen));
        long second = store.write(Write.put("config", "c".getBytes(UTF_8)).ifRevision(seen));
        System.out.println(first > seen); // true: the revision of the new value
        System.out.println(second); // 0: the key has changed since, so nothing was written

        assertEquals(List.of("true", "0"), output.lines());
    }

    @Test
    void shouldMoveJobOnce() {
        DistributedMap<String> queued = store.map("queued", Codec.utf8());
        DistributedMap<String> running = store.map("running", Codec.utf8());
        queued.put("job-7", "resize");
        List<Write> take = List.of(queued.removing("job-7").ifPresent(), running.putting("job-7", "resize"));
        System.out.println(store.writeAll(take) != 0); // true
        System.out.println(store.writeAll(take) != 0); // false: the job is no longer queued

        assertEquals(List.of("true", "false"), output.lines());
    }

    @Test
    void shouldDeleteKeyWithItsSession() {
        try (StoreSession session = store.openSession()) {
            store.write(Write.put("workers/7", "10.0.0.7".getBytes(UTF_8)).ownedBy(session));
            System.out.println(store.get("workers/7").isPresent()); // true
        }
        System.out.println(store.get("workers/7").isPresent()); // false

        assertEquals(List.of("true", "false"), output.lines());
    }

    @Test
    void shouldWatchFromRevisionOfListing() throws InterruptedException {
        store.put("flags/search", "on".getBytes(UTF_8));
        Listing flags = store.list("flags/");
        flags.forEach(flag -> System.out.println(flag.key())); // flags/search
        store.delete("flags/search"); // before the watch exists, but not missed
        try (StoreWatch watch = store.watch("flags/", flags.revision())) {
            for (Entry change : watch.take()) { // blocks until there is a change
                System.out.println(change.key() + " " + change.isDeleted()); // flags/search true
            }
        }

        assertEquals(List.of("flags/search", "flags/search true"), output.lines());
    }
}
