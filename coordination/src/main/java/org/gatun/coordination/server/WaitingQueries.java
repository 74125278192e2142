package org.gatun.coordination.server;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.gatun.coordination.wire.Call;
import org.gatun.coordination.wire.KeyValue;
import org.gatun.coordination.wire.Reply;

/**
 * The queries of one server that wait for a change. A change costs one lookup for each length of prefix in use, however many
 * queries wait for other keys. Thread-safe.
 */
@SuppressWarnings({"FutureReturnValueIgnored", "UndefinedEquals"}) // Futures are compared by identity.
final class WaitingQueries {
    /** By the length of the prefix, and then by the prefix. */
    private final NavigableMap<Integer, Map<String, Map<CompletableFuture<Reply>, Call>>> queries = new TreeMap<>();

    /** Keeps a query until its future completes. */
    synchronized void add(final Call call, final CompletableFuture<Reply> reply) {
        final String prefix = call.request().key();
        if (queries.computeIfAbsent(prefix.length(), length -> new HashMap<>())
                        .computeIfAbsent(prefix, same -> new HashMap<>())
                        .put(reply, call)
                == null) {
            reply.whenComplete((result, failure) -> remove(prefix, reply));
        }
    }

    private synchronized void remove(final String prefix, final CompletableFuture<Reply> reply) {
        queries.computeIfPresent(prefix.length(), (length, prefixes) -> {
            prefixes.computeIfPresent(
                    prefix, (same, calls) -> calls.remove(reply) != null && calls.isEmpty() ? null : calls);
            return prefixes.isEmpty() ? null : prefixes;
        });
    }

    synchronized Map<CompletableFuture<Reply>, Call> affectedBy(final List<KeyValue> changes) {
        final Map<CompletableFuture<Reply>, Call> found = new HashMap<>();
        for (final KeyValue change : changes) {
            final String key = change.key();
            queries.headMap(key.length(), true)
                    .forEach((length, prefixes) ->
                            found.putAll(prefixes.getOrDefault(key.substring(0, length), Map.of())));
        }
        return found;
    }

    synchronized Map<CompletableFuture<Reply>, Call> all() {
        final Map<CompletableFuture<Reply>, Call> found = new HashMap<>();
        queries.values().forEach(prefixes -> prefixes.values().forEach(found::putAll));
        return found;
    }
}
