package org.gatun.bench.coordination;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.gatun.bench.coordination.CoordinationClient.Release;
import org.gatun.bench.replica.ReplicaMember;

/**
 * A client of this node's server, with a load generator that is the same for all systems.
 *
 * <p>The arguments are {@code GATUN}, {@code ZOOKEEPER} or {@code ETCD}, the node id, and the paths of a {@link
 * GatunClient}. The program prints {@code ready} after its first write. It then prints one line for each line of input, and
 * exits at end of input. Times are those of {@link System#nanoTime}.
 *
 * <pre>
 *  leads                               whether this node's server is the leader
 *  latency PUT|GET|LOCK|ALL SECONDS    p50, p99 (in ns) and samples of one operation at a time
 *  lock NAME                           "ready"; another thread waits for the lock
 *  await NAME TIME                     whether this process has the lock by that time
 *  acquired NAME                       the time at which it got the lock
 *  unlock NAME                         the time at which it began to release the lock
 *  lease                               Gatun only: the lease in ms
 *  fill BYTES                          Gatun only: adds values of that total size; the revision
 *  list                                Gatun only: reads those values; their total size
 * </pre>
 */
public final class CoordinationMember {
    /** The address of this node's ZooKeeper or etcd server. */
    public static final String CLIENT_HOST = "127.0.0.1";
    /** The port of that server. */
    public static final int CLIENT_PORT = 2379;
    /** The default of {@code etcdctl lock}. That of a session in etcd's Go client is 60 s. */
    public static final int ETCD_LEASE_S = 10;

    private static final byte[] VALUE = new byte[ReplicaMember.COMMAND_BYTES];

    private record Grant(Release release, long acquiredNs) {}

    private final CoordinationClient client;
    /** The name of the lock that no other node uses. */
    private final String ownLock;
    /** One thread for each lock, because Curator's mutex belongs to a thread. */
    private final Map<String, ExecutorService> threads = new HashMap<>();

    private final Map<String, Future<Grant>> grants = new HashMap<>();

    private CoordinationMember(final CoordinationClient client, final String ownLock) {
        this.client = client;
        this.ownLock = ownLock;
    }

    /** Runs the client; the class comment describes the arguments. */
    public static void main(final String[] args) {
        final PrintStream out = System.out;
        // The libraries may log to standard output.
        System.setOut(System.err);
        try {
            final String key = "key" + args[1];
            final CoordinationClient client = switch (args[0]) {
                case "GATUN" ->
                    new GatunClient(
                            Integer.parseInt(args[1]),
                            key,
                            Stream.of(args).skip(2).map(Path::of).toList());
                case "ZOOKEEPER" -> new ZooKeeperClient(key);
                case "ETCD" -> new EtcdClient(key);
                default -> throw new IllegalArgumentException("unknown system: " + args[0]);
            };
            client.put(VALUE);
            out.println("ready");
            final CoordinationMember member = new CoordinationMember(client, "lock" + args[1]);
            final BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII));
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                out.println(member.serve(line.split(" ")));
            }
            System.exit(0);
        } catch (final Exception | LinkageError e) {
            out.println("error=" + e);
            System.exit(1);
        }
    }

    private String serve(final String[] words) throws Exception {
        return switch (words[0]) {
            case "leads" -> Boolean.toString(client.leads());
            case "latency" ->
                ReplicaMember.latency(Double.parseDouble(words[2]), () -> {
                    run(words[1]);
                    return null;
                });
            case "lock" -> lock(words[1]);
            case "await" -> Boolean.toString(await(words[1], Long.parseLong(words[2])));
            case "acquired" -> Long.toString(grants.get(words[1]).get().acquiredNs);
            case "unlock" -> Long.toString(unlock(words[1]));
            case "lease" -> Long.toString(((GatunClient) client).leaseMs());
            case "fill" -> Long.toString(((GatunClient) client).fill(Long.parseLong(words[1])));
            case "list" -> Long.toString(((GatunClient) client).list());
            default -> throw new IllegalArgumentException("unknown request: " + words[0]);
        };
    }

    private void run(final String operation) throws Exception {
        switch (operation) {
            case "PUT" -> client.put(VALUE);
            case "GET" -> client.get();
            case "LOCK" -> client.lock(ownLock).unlock();
            case "ALL" -> {
                run("PUT");
                run("GET");
                run("LOCK");
            }
            default -> throw new IllegalArgumentException("unknown operation: " + operation);
        }
    }

    private String lock(final String name) {
        final ExecutorService thread = threads.computeIfAbsent(name, _ -> Executors.newSingleThreadExecutor());
        grants.put(name, thread.submit(() -> {
            final Release release = client.lock(name);
            final long acquiredNs = System.nanoTime();
            return new Grant(release, acquiredNs);
        }));
        return "ready";
    }

    private boolean await(final String name, final long deadlineNs) throws Exception {
        try {
            grants.get(name).get(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS);
            return true;
        } catch (final TimeoutException e) {
            return false;
        }
    }

    private long unlock(final String name) throws Exception {
        final Grant grant = grants.remove(name).get();
        return threads.get(name)
                .submit(() -> {
                    final long startNs = System.nanoTime();
                    grant.release.unlock();
                    return startNs;
                })
                .get();
    }
}
