package org.gatun.session;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.gatun.ClusterNodes;
import org.gatun.GatunException;
import org.gatun.Keys;
import org.gatun.NodeState;
import org.gatun.ShutdownWatcher;
import org.gatun.Watch;
import org.gatun.client.Cfg;
import org.gatun.client.CfgNodeStatus;
import org.gatun.client.CfgShutdown;
import org.gatun.client.CsException;
import org.gatun.ipc.api.CsError;
import org.gatun.session.EngineAccess.Request;

/** Implements {@link ClusterNodes}, opening a new connection for each request. */
final class SessionNodes implements ClusterNodes {
    private static final String NODE_LIST = "nodelist.node.";
    private static final String NODE_ID = ".nodeid";

    private final EventLoop loop;
    private final Keys keys;
    /** The connections that have a request in progress. */
    private final Set<Cfg> activeConnections = ConcurrentHashMap.newKeySet();

    SessionNodes(final EventLoop loop, final Keys keys) {
        this.loop = loop;
        this.keys = keys;
    }

    private <T> T execute(final String operation, final Request<Cfg, T> request) {
        return loop.engine.retry(operation, engine -> {
            loop.checkOpen();
            try (Cfg control = engine.open(endpoint -> Cfg.open(endpoint, (kind, error) -> {}))) {
                activeConnections.add(control);
                try {
                    loop.checkOpen();
                    return request.execute(control);
                } finally {
                    activeConnections.remove(control);
                }
            }
        });
    }

    /** Fails the requests in progress. Must be called after the loop is closed. */
    void close() {
        activeConnections.forEach(Cfg::close);
    }

    /** Executes a non-idempotent request. Once the engine has received it, it is retried only after TRY_AGAIN. */
    private CsError executeOnce(final String operation, final Request<Cfg, CsError> request) {
        return execute(operation, control -> {
            final CsError error = request.execute(control);
            if (error == CsError.TRY_AGAIN) {
                throw new CsException(operation, error);
            }
            return error;
        });
    }

    /** Throws unless a reload, kill or shutdown has succeeded. Each explained error belongs to one of them. */
    private static void check(final String operation, final CsError error) {
        final String explanation = switch (error) {
            case INVALID_PARAM -> ": the local configuration file is invalid; see the engine's log";
            case NOT_EXIST -> ": it is not reachable from this node";
            case NAME_TOO_LONG -> ": the reason is longer than 255 bytes";
            case EXIST -> ": another shutdown request is in progress";
            default -> "";
        };
        if (error != CsError.OK) {
            throw new GatunException(operation + explanation, error);
        }
    }

    @Override
    public int self() {
        return execute("local node id", Cfg::localNodeId);
    }

    @Override
    public List<NodeState> all() {
        final List<Integer> ids = keys.list(NODE_LIST).entrySet().stream()
                .filter(entry -> entry.getKey().endsWith(NODE_ID))
                .map(entry -> (int) entry.getValue().asLong())
                .sorted(Integer::compareUnsigned)
                .toList();
        return execute("state of all nodes", control -> {
            final List<NodeState> states = new ArrayList<>(ids.size());
            for (final int id : ids) {
                try {
                    states.add(state(control.nodeStatus(id)));
                } catch (final CsException e) {
                    // The node was removed in the meantime.
                    if (e.error() != CsError.FAILED_OPERATION) {
                        throw e;
                    }
                }
            }
            return states;
        });
    }

    @Override
    public NodeState state(final int nodeId) {
        final String operation = "state of node " + Integer.toUnsignedString(nodeId);
        return execute(operation, control -> {
            try {
                return state(control.nodeStatus(nodeId));
            } catch (final CsException e) {
                if (e.error() == CsError.FAILED_OPERATION) {
                    throw new GatunException(operation + ": no such node in the configuration", e.error(), e);
                }
                throw e;
            }
        });
    }

    private static NodeState state(final CfgNodeStatus status) {
        final List<NodeState.Link> links = new ArrayList<>();
        for (int i = 0; i < status.links().size(); i++) {
            final CfgNodeStatus.Link link = status.links().get(i);
            if (link.isEnabled()) {
                // Without knet, the only address is the node's own.
                final String address = link.destination().isEmpty() ? link.source() : link.destination();
                links.add(new NodeState.Link(i, address, link.isConnected(), link.mtu()));
            }
        }
        return new NodeState(status.nodeId(), status.isReachable(), links);
    }

    @Override
    public void reload() {
        final String operation = "reload the configuration";
        check(operation, executeOnce(operation, Cfg::reload));
    }

    @Override
    public void kill(final int nodeId, final String reason) {
        final String operation = "kill node " + Integer.toUnsignedString(nodeId);
        check(operation, executeOnce(operation, control -> control.killNode(nodeId, reason)));
    }

    @Override
    public boolean shutDown(final CfgShutdown kind) {
        final String operation = "shut down";
        final Supplier<CsError> executeOnce = () -> executeOnce(operation, control -> control.tryShutdown(kind));
        // The engine also sends the shutdown request to this process, which must be able to reply.
        final CsError error = kind != CfgShutdown.IMMEDIATE && loop.has(ShutdownWatch.class)
                ? loop.callWhileDispatching(executeOnce)
                : executeOnce.get();
        if (error == CsError.BUSY) {
            return false;
        }
        check(operation, error);
        return true;
    }

    @Override
    public Watch watchShutdown(final ShutdownWatcher watcher) {
        final ShutdownWatch watch = new ShutdownWatch(loop, Objects.requireNonNull(watcher));
        watch.start("watch shutdowns");
        return watch;
    }
}
