package org.gatun.coordination;

import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.zip.GZIPInputStream;
import org.gatun.GatunException;
import org.gatun.Member;
import org.gatun.ReplicaStatus.Phase;
import org.gatun.StateLostException;
import org.gatun.coordination.client.ServerSelector;
import org.gatun.coordination.wire.BackupFormat;
import org.gatun.coordination.wire.KeyValue;
import org.gatun.coordination.wire.Reply;
import org.gatun.coordination.wire.Request;
import org.gatun.coordination.wire.Request.Op;
import org.gatun.coordination.wire.ReservedKeys;

/**
 * The operations of {@code gatun store} that applications rarely need; see {@link Store#admin}. Methods block and fail like
 * those of the store. Thread-safe.
 */
public final class StoreAdmin {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    /**
     * What a server has reported.
     *
     * @param nodeId its node, unsigned
     * @param phase whether it serves calls
     * @param description the phase and its cause in one sentence
     * @param voters the nodes of whose servers a majority is needed; empty if it has no state
     * @param lease the lease that it grants
     */
    public record Server(int nodeId, Phase phase, String description, Set<Integer> voters, Duration lease) {
        /** Creates a report with a copy of the set. */
        public Server {
            voters = Set.copyOf(voters);
        }
    }

    /**
     * The size of a store.
     *
     * @param bytes what its keys count towards the {@linkplain StoreServer.Options#withQuota quota}
     * @param quotaBytes the quota
     * @param revision its current revision
     */
    public record Usage(long bytes, long quotaBytes, long revision) {}

    /**
     * A session. All locks of one client share one.
     *
     * @param id its name for {@link #revoke}
     * @param process its client
     */
    public record Session(String id, Member process) {}

    /**
     * A request for a lock.
     *
     * @param lock the name, after {@code lock/} or {@code election/}
     * @param isHolder whether the store has granted it; otherwise it waits
     * @param fencingToken the token that it has or will get
     * @param session its session
     */
    public record LockRequest(String lock, boolean isHolder, long fencingToken, Session session) {}

    private final Store store;

    StoreAdmin(final Store store) {
        this.store = store;
    }

    /** Returns the servers that respond within the stall bound, by node id. Needs no majority. */
    public List<Server> servers() throws InterruptedException {
        final long deadlineNs = System.nanoTime()
                + store.client.withSelector(selector -> {
                    selector.refresh();
                    return selector.stallBoundNs();
                });
        while (true) {
            Thread.sleep(POLL_INTERVAL);
            final List<Server> servers = store.client.withSelector(ServerSelector::collectReports).stream()
                    .map(report -> new Server(
                            report.nodeId(), report.phase(), report.description(), report.voters(), report.lease()))
                    .toList();
            final Set<Integer> voters =
                    servers.stream().flatMap(server -> server.voters.stream()).collect(Collectors.toSet());
            if (System.nanoTime() - deadlineNs >= 0
                    || (!voters.isEmpty()
                            && servers.stream().map(Server::nodeId).toList().containsAll(voters))) {
                return servers;
            }
        }
    }

    /** Returns the size and the quota. */
    public Usage usage() {
        final Reply reply = store.call(new Request(Op.USAGE, "", 0));
        final ByteBuffer sizes = ByteBuffer.wrap(reply.entries().getFirst().value());
        return new Usage(sizes.getLong(), sizes.getLong(), reply.number());
    }

    /** Returns the sessions. */
    public List<Session> sessions() {
        return new Listing(store, ReservedKeys.SESSIONS)
                .stream()
                        .map(Entry::key)
                        .filter(key -> !key.equals(ReservedKeys.BARRIER))
                        .map(StoreAdmin::sessionOf)
                        .toList();
    }

    private static Session sessionOf(final String key) {
        return new Session(ReservedKeys.idOf(key), ReservedKeys.memberOf(key));
    }

    /** Returns the holders and waiters of all locks and elections, by name and then in the order of their turns. */
    public List<LockRequest> locks() {
        final List<Entry> entries = new Listing(store, ReservedKeys.PREFIX).entries();
        final boolean isBarred = entries.stream().anyMatch(entry -> entry.key().equals(ReservedKeys.BARRIER));
        final List<LockRequest> requests = new ArrayList<>();
        entries.stream()
                .filter(entry -> !entry.stored.session().isEmpty() && !ReservedKeys.isValue(entry.key()))
                .sorted(Comparator.comparing((Entry entry) -> ReservedKeys.lockOf(entry.key()))
                        .thenComparingLong(Entry::revision))
                .forEachOrdered(entry -> {
                    final String lock = ReservedKeys.lockOf(entry.key());
                    final boolean isFirst =
                            requests.isEmpty() || !requests.getLast().lock.equals(lock);
                    requests.add(new LockRequest(
                            lock, isFirst && !isBarred, entry.revision(), sessionOf(entry.stored.session())));
                });
        return requests;
    }

    /**
     * Ends a session, and returns whether it existed. Its process learns so at its next renewal. Its locks pass on when it
     * releases them or its lease expires, so that there are never two holders.
     */
    public boolean revoke(final String sessionId) {
        return store.call(new Request(Op.REVOKE, ReservedKeys.SESSIONS + Store.checkKey(sessionId), 0))
                        .number()
                != 0;
    }

    /**
     * Creates an empty store, unless it exists. That needs a server on every configured node, and those become the voters.
     * Servers never do this by themselves, because a first start looks like the loss of all their directories.
     *
     * @throws StateLostException if the store is lost but a copy is left, which this method never discards
     */
    public void create() {
        store.call(new Request(Op.CREATE, "", 0));
    }

    /**
     * Continues a lost store from the most recent copy that any server has. Does nothing if the store is intact. Otherwise,
     * the last writes may be missing, so all clients that have used the store fail. No lock is granted for one lease.
     *
     * @throws StateLostException if there is no copy
     */
    public void recover() {
        store.call(new Request(Op.RECOVER, "", 0));
    }

    /**
     * Replaces the voters. Each node to be added must run a server; that of a removed one may be stopped afterwards.
     *
     * @throws IllegalArgumentException if there are no nodes
     */
    public void changeVoters(final Set<Integer> nodeIds) {
        if (nodeIds.isEmpty()) {
            throw new IllegalArgumentException("there must be at least one voter");
        }
        store.call(Request.ofNodes(Op.CHANGE_VOTERS, "", 0, nodeIds));
    }

    /**
     * Writes the keys of one revision to a file, except those that a session owns. Writes continue meanwhile. The file is
     * replaced atomically, only this user can read it, and it is on disk when this method returns.
     *
     * @return the revision, which includes every write that returned before this call
     * @throws IOException if the file cannot be written
     */
    public long backup(final Path file) throws IOException {
        return BackupFormat.write(file, longestLeaseMs(), this::writeKeys);
    }

    /** Each page is of the current revision, and follows the changes of the earlier ones. So the duration has no limit. */
    private long writeKeys(final DataOutputStream out) throws IOException {
        String last = "";
        long revision = 0;
        Reply page;
        do {
            page = store.call(Request.page("", Request.ANY, last));
            while (!last.isEmpty() && revision < page.number()) {
                final Reply changes = store.call(new Request(Op.CHANGES, "", revision));
                for (final KeyValue change : changes.entries()) {
                    if (change.revision() <= page.number() && change.key().compareTo(last) <= 0) {
                        BackupFormat.writeEntry(change, out);
                    }
                }
                revision = changes.number();
            }
            revision = page.number();
            for (final KeyValue entry : page.entries()) {
                BackupFormat.writeEntry(entry, out);
                last = entry.key();
            }
        } while (page.hasMore());
        return revision;
    }

    /** The servers that restore a backup may have a shorter lease than the holders for which they must wait. */
    private long longestLeaseMs() {
        final KeyValue usage =
                store.call(new Request(Op.USAGE, "", 0)).entries().getFirst();
        return store.client.withSelector(ServerSelector::reports).stream()
                .mapToLong(server -> server.lease().toMillis())
                .reduce(ByteBuffer.wrap(usage.value()).getLong(2 * Long.BYTES), Math::max);
    }

    /**
     * Replaces a store that is lost or not created, and all copies that are left, with a {@linkplain #backup backup}. It
     * affects clients like {@link #recover}.
     *
     * @throws IOException if the file is unreadable or damaged, in which case nothing has changed
     * @throws GatunException FAILED_OPERATION if the store is intact, or the backup exceeds the quota
     */
    public void restore(final Path file) throws IOException {
        store.client.restoresInProgress.incrementAndGet();
        try (InputStream raw = Files.newInputStream(file);
                InputStream in = new GZIPInputStream(raw, BackupFormat.BUFFER_BYTES)) {
            long offset = 0;
            for (byte[] part = in.readNBytes(BackupFormat.BUFFER_BYTES);
                    part.length > 0;
                    part = in.readNBytes(BackupFormat.BUFFER_BYTES)) {
                store.call(new Request(Op.UPLOAD, "", offset, "", part));
                offset += part.length;
            }
            store.call(new Request(Op.RESTORE, "", offset));
        } finally {
            store.client.restoresInProgress.decrementAndGet();
        }
    }
}
