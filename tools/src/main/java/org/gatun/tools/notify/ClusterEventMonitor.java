package org.gatun.tools.notify;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.gatun.client.Cmap;
import org.gatun.client.CmapListener.Change;
import org.gatun.client.CmapTrack;
import org.gatun.client.CmapValue;
import org.gatun.client.CsException;
import org.gatun.client.Quorum;
import org.gatun.client.QuorumListener;
import org.gatun.engine.config.HostResolver;
import org.gatun.engine.service.MemberCmapKeys;
import org.gatun.ipc.api.RingId;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.FileSyscalls;
import org.gatun.natives.linux.Resolver;

/**
 * Monitors an engine and reports membership, quorum, client connection and link changes to a listener. Not thread-safe;
 * the listener is called on the thread that runs the monitor.
 */
public final class ClusterEventMonitor implements QuorumListener {
    private static final String CONNECTIONS = "stats.ipcs.";
    private static final String LINKS = "stats.knet.";
    private static final Pattern CONNECTION_NAME =
            Pattern.compile("stats\\.ipcs\\.service-?\\d+\\.(-?\\d+)\\.([^.]+)\\.procname");
    private static final Pattern LINK_STATE = Pattern.compile("stats\\.knet\\.node(\\d+)\\.link(\\d+)\\.connected");

    /** Enough for the hosts file or a name server that works. */
    private static final long FIRST_LOOKUP_MS = 300;

    /** The last known name of each address. */
    private final Map<String, String> names = new ConcurrentHashMap<>();

    private final Cmap settings;
    private final Cmap statistics;
    private final String host = HostResolver.ofSystem().nodeName();
    private final int localNodeId;
    private final boolean resolvesNames;
    private final Consumer<ClusterEvent> listener;
    private final Map<String, CmapTrack> links = new HashMap<>();
    private boolean isQuorate;

    /**
     * Creates a monitor. The caller keeps ownership of the two cmap connections.
     *
     * @param resolvesNames whether to resolve node addresses to names
     */
    public ClusterEventMonitor(
            final Cmap settings,
            final Cmap statistics,
            final int localNodeId,
            final boolean resolvesNames,
            final Consumer<ClusterEvent> listener) {
        this.settings = settings;
        this.statistics = statistics;

        this.localNodeId = localNodeId;
        this.resolvesNames = resolvesNames;
        this.listener = listener;
    }

    /** Subscribes to the cmap changes that {@link #run} reports. */
    public void track() throws CsException {
        settings.trackPrefix(
                MemberCmapKeys.PREFIX,
                EnumSet.of(Cmap.Event.ADD, Cmap.Event.MODIFY),
                (change, key, now, before) -> member(key, now));
        statistics.trackPrefix(CONNECTIONS, EnumSet.of(Cmap.Event.ADD, Cmap.Event.DELETE), this::connection);
        statistics.trackPrefix(LINKS, EnumSet.of(Cmap.Event.ADD, Cmap.Event.DELETE), this::onLinkAddedOrRemoved);
        for (final String key : settings.keys(MemberCmapKeys.PREFIX)) {
            if (resolvesNames && key.endsWith(".ip")) {
                lookUp(address(key));
            }
        }
        for (final String key : statistics.keys(LINKS)) {
            trackLink(key);
        }
    }

    @Override
    public void quorum(final boolean isNowQuorate, final RingId ringId, final int[] members) {
        if (isNowQuorate != isQuorate) {
            isQuorate = isNowQuorate;
            listener.accept(ClusterEvent.quorum(host, localNodeId, isNowQuorate));
        }
    }

    private void member(final String key, final CmapValue state) {
        final int nodeId = MemberCmapKeys.nodeOfStatus(key);
        if (nodeId != 0 && state != null) {
            final String address = address(MemberCmapKeys.key(nodeId, "ip"));
            final String name = resolvesNames ? hostName(address) : address;
            listener.accept(ClusterEvent.node(name, nodeId, address, state.toString()));
        }
    }

    /** Returns the last link's address from text such as {@code r(0) ip(10.0.0.1) r(1) ip(10.0.1.1)}, or "". */
    private String address(final String key) {
        try {
            final String links = settings.find(key).map(CmapValue::toString).orElse("");
            final int open = links.lastIndexOf('(');
            final int close = links.lastIndexOf(')');
            return open >= 0 && close > open ? links.substring(open + 1, close) : "";
        } catch (final CsException e) {
            // The engine is shutting down, which the dispatch loop will detect.
            return "";
        }
    }

    /** Returns the last known name of an address, or the address itself. The name server may have failed with the cluster. */
    private String hostName(final String address) {
        final boolean isNew = !names.containsKey(address);
        final Thread lookup = lookUp(address);
        try {
            lookup.join(Duration.ofMillis(isNew ? FIRST_LOOKUP_MS : 0));
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return names.get(address);
    }

    private Thread lookUp(final String address) {
        names.putIfAbsent(address, address);
        return Thread.ofPlatform()
                .daemon()
                .start(() -> Resolver.getaddrinfo(address).stream()
                        .map(Resolver::getnameinfo)
                        .filter(Objects::nonNull)
                        .findFirst()
                        .ifPresent(name -> names.put(address, name)));
    }

    private void connection(final Change change, final String key, final CmapValue now, final CmapValue before) {
        final Matcher matcher = CONNECTION_NAME.matcher(key);
        final CmapValue program = now == null ? before : now;
        if (matcher.matches() && program != null) {
            final String client = matcher.group(2) + "." + matcher.group(1) + "." + program;
            listener.accept(ClusterEvent.connection(host, localNodeId, client, change == Change.ADDED));
        }
    }

    private void onLinkAddedOrRemoved(
            final Change change, final String key, final CmapValue now, final CmapValue before) {
        if (change == Change.DELETED) {
            final CmapTrack track = links.remove(key);
            if (track != null) {
                track.close();
            }
            return;
        }
        try {
            trackLink(key);
        } catch (final CsException e) {
            // Either the link was removed again, or the engine is shutting down, which the dispatch loop will detect.
            links.remove(key);
        }
    }

    private void trackLink(final String key) throws CsException {
        final Matcher matcher = LINK_STATE.matcher(key);
        if (matcher.matches() && !links.containsKey(key)) {
            final int nodeId = Integer.parseUnsignedInt(matcher.group(1));
            final int link = Integer.parseInt(matcher.group(2));
            links.put(key, statistics.track(key, EnumSet.of(Cmap.Event.MODIFY), (change, name, now, before) -> {
                if (now != null) {
                    listener.accept(ClusterEvent.link(host, localNodeId, nodeId, link, now.asLong() != 0));
                }
            }));
        }
    }

    /**
     * Dispatches events until the connection to the engine is lost.
     *
     * @param quorum a quorum connection that has this object as its listener and has tracking started
     * @return an error message that describes the loss
     */
    public String run(final Quorum quorum) {
        final int[] fds = {quorum.fd(), settings.fd(), statistics.fd()};
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment descriptors = arena.allocate((long) fds.length * LinuxAbi.SIZEOF_POLLFD, Long.BYTES);
            for (int i = 0; i < fds.length; i++) {
                FileSyscalls.setPollFd(descriptors, i, fds[i], LinuxAbi.POLLIN);
            }
            while (true) {
                int rc = FileSyscalls.poll(descriptors, -1);
                Errno.check("poll", rc == -LinuxAbi.EINTR ? 0 : rc);
                rc = quorum.dispatch(Integer.MAX_VALUE, 0);
                if (rc < 0) {
                    return "lost the connection to the quorum service: error=" + -rc;
                }
                rc = settings.dispatch(Integer.MAX_VALUE, 0);
                if (rc >= 0) {
                    rc = statistics.dispatch(Integer.MAX_VALUE, 0);
                }
                if (rc < 0) {
                    return "lost the connection to the cmap service: error=" + -rc;
                }
            }
        }
    }
}
