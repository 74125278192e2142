package org.gatun.coordination.client;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.gatun.Member;
import org.gatun.ReplicaOptions;
import org.gatun.ReplicaStatus.Phase;
import org.gatun.coordination.wire.Message;
import org.gatun.spi.Mailbox;
import org.jspecify.annotations.Nullable;

/**
 * Chooses a client's server. A client leaves a server only for one that has just reached a majority, so it stays where it is
 * while the whole ring stalls. Guarded by the client's monitor.
 *
 * <pre>
 *  the client's server            it probes, and takes the first offer of
 *  none                           all servers
 *  silent for the stall bound     all servers, including that one
 *  on another node                the server of its own node
 * </pre>
 *
 * A server that waits for a slow network sends keepalives, which count for half a lease. Those of another node may be late too.
 * Both times therefore double with each change, until the oldest call completes.
 */
public final class ServerSelector {
    private static final int MAX_BACKOFF = 32;

    /** Stands for the lease until a server has reported one. */
    private static final Duration FIRST_CONTACT = Duration.ofSeconds(10);

    private final Mailbox mailbox;
    /** The known servers, each with its last report. */
    private final Map<Member, Optional<Message.Report>> servers = new TreeMap<>();

    private @Nullable Member current;
    private long stallBoundNs = ReplicaOptions.defaults().stallBound().toNanos();
    private int backoff = 1;
    private boolean isReplyDue;
    private long silentSinceNs;
    private long lastFrameNs = System.nanoTime();
    private long leaseNs = FIRST_CONTACT.toNanos();
    private long probedNs = System.nanoTime();

    ServerSelector(final Mailbox mailbox) {
        this.mailbox = mailbox;
    }

    public long stallBoundNs() {
        return stallBoundNs;
    }

    /** Records that the client has begun a call to which a working server responds at once. */
    void expectReply() {
        silentSinceNs = isReplyDue ? silentSinceNs : System.nanoTime();
        isReplyDue = true;
    }

    /**
     * Records data from the current server.
     *
     * @param completesOldest whether it completes the call whose reply has been due for the longest time
     */
    void onData(final boolean isMoreDue, final boolean completesOldest) {
        isReplyDue = isMoreDue;
        silentSinceNs = System.nanoTime();
        backoff = completesOldest || !isMoreDue ? 1 : backoff;
    }

    /** Records any frame from the current server. */
    void onFrame() {
        lastFrameNs = System.nanoTime();
    }

    /** Returns whether no server has responded for a lease, which is longer than the ring stalls when a host dies. */
    boolean isCutOff() {
        return silenceNs() >= leaseNs;
    }

    private long silenceNs() {
        return isReplyDue ? System.nanoTime() - silentSinceNs : 0;
    }

    private boolean isSilent() {
        return silenceNs() >= backoff * stallBoundNs
                && (System.nanoTime() - lastFrameNs >= backoff * stallBoundNs || silenceNs() >= backoff * leaseNs / 2);
    }

    private boolean isWanted(final Member server) {
        final int localNode = mailbox.self().nodeId();
        return current == null
                || isSilent()
                || (backoff == 1 && server.nodeId() == localNode && current.nodeId() != localNode);
    }

    /** Also called without servers after a change of the ring, which may have lost a probe. */
    void onServersJoined(final List<Member> joined) {
        joined.forEach(server -> servers.putIfAbsent(server, Optional.empty()));
        probeWanted();
    }

    void onReport(final Member server, final Message.Report report) {
        servers.replace(server, Optional.of(report));
        leaseNs = report.lease().toNanos();
    }

    /** Returns whether the sender of an offer has become the current server. */
    boolean onOffer(final Member server, final Message.Offer offer) {
        if (!isWanted(server)) {
            return false;
        }
        backoff = current != null && isSilent() ? Math.min(2 * backoff, MAX_BACKOFF) : 1;
        current = server;
        stallBoundNs = offer.stallBoundNs();
        silentSinceNs = System.nanoTime();
        return true;
    }

    /** Forgets a server that has another version of the protocol, and returns whether that was the last. */
    boolean onOtherVersion(final Member server) {
        return servers.remove(server) != null && servers.isEmpty();
    }

    void forget(final Predicate<Member> hasLeft) {
        servers.keySet().removeIf(hasLeft);
    }

    void onChannelClosed() {
        current = null;
        probeWanted();
    }

    void onTick() {
        if (System.nanoTime() - probedNs >= stallBoundNs) {
            probeWanted();
        }
    }

    private void probeWanted() {
        for (final Member server : servers.keySet()) {
            if (isWanted(server) && probe(server)) {
                probedNs = System.nanoTime();
            }
        }
    }

    private boolean probe(final Member server) {
        return mailbox.offer(server, new Message.Probe().encode());
    }

    /** Discards the reports, and requests new ones. */
    public void refresh() {
        servers.replaceAll((server, report) -> Optional.empty());
        servers.keySet().forEach(this::probe);
    }

    /** Asks each server that has not reported, and returns the reports of the others. */
    public List<Message.Report> collectReports() {
        servers.keySet().stream()
                .filter(server -> servers.getOrDefault(server, Optional.empty()).isEmpty())
                .forEach(this::probe);
        return reports();
    }

    public List<Message.Report> reports() {
        return servers.values().stream().flatMap(Optional::stream).toList();
    }

    /** Describes what a call is waiting for. */
    String describeDelay(final String store) {
        if (!mailbox.isConnected()) {
            return "the engine of this node is down";
        }
        if (servers.isEmpty()) {
            return "no server is reachable. Run \"gatun store serve " + store + "\" on each node";
        }
        return reports().stream()
                .filter(server -> server.phase() != Phase.READY)
                .map(server -> "the server of node " + Integer.toUnsignedString(server.nodeId()) + " reports: "
                        + server.description())
                .findFirst()
                .orElse("the servers or the ring do not respond");
    }
}
