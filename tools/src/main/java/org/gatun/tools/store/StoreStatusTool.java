package org.gatun.tools.store;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.gatun.GatunException;
import org.gatun.ReplicaStatus.Phase;
import org.gatun.coordination.Store;
import org.gatun.coordination.StoreAdmin;
import org.gatun.ipc.api.CsError;
import org.gatun.tools.cli.ToolFailure;
import org.gatun.tools.cli.ToolOutput;
import org.gatun.tools.health.ClusterHealth.Severity;
import org.gatun.tools.text.Json;
import picocli.CommandLine.Command;

/** The {@code gatun store status} command. */
@Command(
        description = {
            "Shows the health, the size and the servers of a store.",
            "Exit status, like that of gatun status: 0 = OK, 1 = warning (it works without some voters, or is 95 percent full), 2 = critical (it is unavailable), 3 = unknown."
        })
final class StoreStatusTool extends ClientTool {
    private static final double MIB = 1024 * 1024;
    private static final double FULL_FRACTION = 0.95;

    /** A node that votes or has a server; the report is empty if none has responded. */
    private record Node(int id, boolean isVoter, Optional<StoreAdmin.Server> report) {
        boolean isMissed() {
            return isVoter && report.filter(StoreStatusTool::isReady).isEmpty();
        }

        String phase() {
            return report.map(server -> server.phase().name().toLowerCase(Locale.ROOT))
                    .orElse("unreachable");
        }

        String description() {
            return report.map(StoreAdmin.Server::description)
                    .map(LineLog::withoutCode)
                    .orElse("its server does not respond");
        }

        Optional<Long> leaseMs() {
            return report.map(server -> server.lease().toMillis());
        }

        Json json() {
            return new Json()
                    .put("node", id)
                    .put("voter", isVoter)
                    .put("phase", phase())
                    .put("lease_ms", leaseMs())
                    .put("description", description());
        }

        List<String> row() {
            return List.of(
                    ToolOutput.unsigned(id),
                    isVoter ? "yes" : "no",
                    phase(),
                    leaseMs().map(ms -> ms + " ms").orElse("-"),
                    description());
        }
    }

    StoreStatusTool() {
        super(Duration.ofSeconds(5));
    }

    @Override
    void perform() throws InterruptedException {
        try {
            super.perform();
        } catch (final GatunException e) {
            // Without permission, this user cannot find out. Otherwise the engine is down or hung.
            final Severity severity = e.error() == CsError.ACCESS ? Severity.UNKNOWN : Severity.CRITICAL;
            throw failure(severity.exitStatus(), LineLog.describe(e));
        }
    }

    @Override
    protected int usageErrorStatus() {
        return Severity.UNKNOWN.exitStatus();
    }

    private static boolean isReady(final StoreAdmin.Server server) {
        return server.phase() == Phase.READY;
    }

    /** Returns the voters that the ready servers report, or that any reports if none is ready. */
    static Set<Integer> voters(final List<StoreAdmin.Server> servers) {
        final boolean isAnyReady = servers.stream().anyMatch(StoreStatusTool::isReady);
        return servers.stream()
                .filter(server -> !isAnyReady || isReady(server))
                .flatMap(server -> server.voters().stream())
                .collect(Collectors.toSet());
    }

    private static Collection<Node> nodes(final List<StoreAdmin.Server> servers) {
        final Set<Integer> voters = voters(servers);
        final Map<Integer, Node> nodes = new TreeMap<>(Integer::compareUnsigned);
        voters.forEach(id -> nodes.put(id, new Node(id, /* isVoter= */ true, Optional.empty())));
        for (final StoreAdmin.Server server : servers) {
            nodes.put(
                    server.nodeId(), new Node(server.nodeId(), voters.contains(server.nodeId()), Optional.of(server)));
        }
        return nodes.values();
    }

    @Override
    void call(final Store store) throws InterruptedException {
        final StoreAdmin.Usage usage;
        try {
            usage = store.admin().usage();
        } catch (final GatunException e) {
            final String cause = LineLog.describe(e);
            report(
                    "unavailable",
                    new Json().put("cause", cause),
                    cause,
                    nodes(store.admin().servers()));
            throw ToolFailure.silent(Severity.CRITICAL.exitStatus());
        }
        final Collection<Node> nodes = nodes(store.admin().servers());
        final boolean isHealthy =
                nodes.stream().anyMatch(Node::isVoter) && nodes.stream().noneMatch(Node::isMissed);
        final boolean isFull = usage.bytes() >= FULL_FRACTION * usage.quotaBytes();
        report(
                !isHealthy ? "degraded" : isFull ? "full" : "healthy",
                new Json()
                        .put("revision", usage.revision())
                        .put("bytes", usage.bytes())
                        .put("quota_bytes", usage.quotaBytes()),
                String.format(
                        Locale.ROOT,
                        "%.2f of %.2f MiB used, revision %d",
                        usage.bytes() / MIB,
                        usage.quotaBytes() / MIB,
                        usage.revision()),
                nodes);
        if (!isHealthy || isFull) {
            throw ToolFailure.silent(Severity.WARNING.exitStatus());
        }
    }

    private void report(final String health, final Json json, final String detail, final Collection<Node> nodes) {
        final String servers = table(
                List.of("NODE", "VOTER", "PHASE", "LEASE", "DESCRIPTION"),
                nodes.stream().map(Node::row));
        print(
                json.put("health", health).put("servers", nodes.stream().map(Node::json)),
                health + ": " + detail + (nodes.isEmpty() ? "" : "\n" + servers));
    }
}
