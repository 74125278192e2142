package org.gatun.coordination;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.gatun.GatunException;
import org.gatun.Keys;
import org.gatun.Member;
import org.gatun.View;
import org.gatun.client.CmapValue;

/**
 * Removes the sessions of processes that have gone, and ends those of this process when another might remove them.
 *
 * <p>A host removes a session only if its process is missing from a view with a majority of the voters. It tests that
 * when its own census is delivered, which is after the join of any process whose session it has seen. A running process
 * is missing from such a view only if a majority of the voters have left its own, or it has lost its engine. It ends its
 * sessions in both cases, so a removal is right however late it is committed.
 *
 * <p>Both sides may know outdated voters. Each therefore also needs a read, which only the current ones can answer: the
 * host before it removes a session, and the process after nodes have left its view. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // The dependent actions do not throw.
final class SessionMonitor {
    /** The engine lists only 128 members of a group, so a longer view than this may be incomplete. */
    static final int MAX_PROCESSES = 127;

    private static final String TOKEN_KEY = "runtime.config.totem.token";
    private static final Duration DEFAULT_TOKEN = Duration.ofSeconds(3);
    private static final int PROBES_PER_TOKEN = 4;
    /** How long a read may take after nodes have left, besides the stall bound. */
    private static final Duration CONFIRMATION_TIMEOUT = Duration.ofSeconds(4);

    /** The sessions of this process that have not ended. */
    final Set<StoreSession> open = ConcurrentHashMap.newKeySet();

    private final StoreClient client;
    private final Keys keys;
    private final Duration confirmationTimeout;
    private final Set<String> removing = ConcurrentHashMap.newKeySet();
    private final Thread prober =
            Thread.ofPlatform().name("gatun-store-prober").daemon().unstarted(this::probeEngine);

    private volatile List<Member> members = List.of();
    private volatile List<Integer> voters = List.of();
    /** The voters in this host's last census. Confined to the client's worker. */
    private Set<Integer> announced = Set.of();

    SessionMonitor(final StoreClient client, final Keys keys, final Duration stallBound) {
        this.client = client;
        this.keys = keys;
        confirmationTimeout = CONFIRMATION_TIMEOUT.plus(stallBound);
    }

    void onView(final View view) {
        if (members.isEmpty()) {
            prober.start();
        }
        final Set<Integer> nodes = members.stream().map(Member::nodeId).collect(Collectors.toSet());
        members = view.members();
        final List<Member> remaining = members.stream()
                .filter(member -> !view.joined().contains(member))
                .toList();
        endUnlessEnough(remaining);
        if (!open.isEmpty() && countVoters(nodes, remaining) < nodes.size()) {
            endUnlessConfirmed(List.copyOf(open));
        }
    }

    private void endUnlessConfirmed(final List<StoreSession> sessions) {
        client.reachMajority()
                .orTimeout(confirmationTimeout.toNanos(), TimeUnit.NANOSECONDS)
                .whenComplete((reply, failure) -> {
                    if (failure != null) {
                        final GatunException reason = endedBecause("nodes have left, and no majority has responded");
                        sessions.forEach(session -> session.end(reason));
                    }
                });
    }

    private void endUnlessEnough(final List<Member> remaining) {
        if (2 * countVoters(voters, remaining) < voters.size()) {
            endAll("a majority of the voters " + voters + " have left this process's view");
        }
    }

    private static long countVoters(final Collection<Integer> nodes, final List<Member> present) {
        return present.stream()
                .map(Member::nodeId)
                .distinct()
                .filter(nodes::contains)
                .count();
    }

    private boolean isGone(final String session, final Collection<Integer> nodes) {
        final List<Member> view = members;
        return !view.contains(StoreSession.memberOf(session))
                && view.size() <= MAX_PROCESSES
                && 2 * countVoters(nodes, view) > nodes.size();
    }

    /** Sends a census if one is due, the voters have changed, or a session seems to have lost its process. */
    void sendCensus(final Set<Integer> nodes, final List<Entry> sessions, final boolean isDue) {
        final List<String> suspects = sessions.stream()
                .map(Entry::key)
                .filter(key -> isGone(key, nodes) && !removing.contains(key))
                .toList();
        if (isDue || !suspects.isEmpty() || !nodes.equals(announced)) {
            announced = nodes;
            client.send(new Message.Census(List.copyOf(nodes), suspects));
        }
    }

    /** Handles a census, on the listener's thread. */
    void onCensus(final Message.Census census, final boolean isOwn) {
        if (!census.voters().isEmpty()) {
            voters = census.voters();
            endUnlessEnough(members);
        }
        for (final String session : census.suspects()) {
            if (isOwn && isGone(session, census.voters()) && removing.add(session)) {
                final CompletableFuture<Boolean> done = new CompletableFuture<>();
                done.thenRun(() -> removing.remove(session));
                client.reachMajority().whenComplete((reply, failure) -> {
                    if (failure == null
                            && isGone(
                                    session,
                                    client.replica().orElseThrow().status().voters())) {
                        client.remove(session, done);
                    } else {
                        done.complete(false);
                    }
                });
            }
        }
    }

    /** A hung engine reports no view. The others exclude it after the token and the consensus timeout. */
    private void probeEngine() {
        long tokenMs = DEFAULT_TOKEN.toMillis();
        while (true) {
            final CompletableFuture<Boolean> response =
                    new CompletableFuture<Boolean>().completeOnTimeout(false, tokenMs, TimeUnit.MILLISECONDS);
            response.thenAccept(hasResponded -> {
                if (!hasResponded) {
                    endAll("the engine of this node does not respond");
                }
            });
            try {
                tokenMs = keys.get(TOKEN_KEY).map(CmapValue::asLong).orElse(tokenMs);
                response.complete(true);
            } catch (final GatunException e) {
                response.complete(false);
            }
            try {
                Thread.sleep(tokenMs / PROBES_PER_TOKEN);
            } catch (final InterruptedException e) {
                return;
            }
        }
    }

    void endAll(final String reason) {
        end(endedBecause(reason));
    }

    private static GatunException endedBecause(final String reason) {
        return new SessionEndedException("the session has ended, because " + reason);
    }

    private void end(final GatunException reason) {
        // A copy, because a waiter opens its next session at once.
        List.copyOf(open).forEach(session -> session.end(reason));
    }

    void close(final GatunException reason) {
        end(reason);
        prober.interrupt();
    }
}
