package org.gatun.engine.transport.libknet;

import java.lang.foreign.Arena;
import java.util.List;
import org.gatun.engine.config.model.KnetLink;
import org.gatun.engine.transport.KnetLinkStatusSource;
import org.gatun.engine.transport.LinkState;
import org.gatun.natives.knet.KnetHandle;
import org.gatun.natives.knet.KnetStats;

/**
 * The {@link KnetLinkStatusSource} view of libknet's link state and statistics. Confined to the ring thread.
 */
final class LibknetLinkStatus implements KnetLinkStatusSource {
    private final KnetStats linkStats = KnetStats.ofLink(Arena.ofAuto());
    private final KnetStats handleStats = KnetStats.ofHandle(Arena.ofAuto());
    private volatile KnetHandle knet;
    private volatile KnetTopology topology;

    /** Attaches to the libknet handle, after which its links are visible to monitoring. */
    void attach(final KnetHandle newKnet, final KnetTopology newTopology) {
        topology = newTopology;
        knet = newKnet;
    }

    /** Detaches from the libknet handle before it is closed. */
    void detach() {
        knet = null;
    }

    @Override
    public List<KnetLink> all() {
        return topology == null ? List.of() : topology.links();
    }

    @Override
    public boolean isReachable(final int nodeId) {
        return knet != null && knet.reachable(nodeId) > 0;
    }

    @Override
    public LinkState state(final KnetLink link) {
        return !read(link)
                ? null
                : new LinkState(
                        link.link(),
                        is("enabled"),
                        is("connected"),
                        is("dynconnected"),
                        (int) linkStats.number("mtu"),
                        linkStats.text("src_ipaddr"),
                        linkStats.text("dst_ipaddr"));
    }

    private boolean read(final KnetLink link) {
        return knet != null && knet.linkStatus(link.nodeId(), link.link(), linkStats) == 0;
    }

    private boolean is(final String flag) {
        return linkStats.number(flag) != 0;
    }

    @Override
    public long statistic(final KnetLink link, final String name) {
        return read(link) ? linkStats.number(name) : 0;
    }

    @Override
    public long statistic(final String name) {
        if (name.startsWith("session_")) {
            // libknet has no sessions.
            return 0;
        }
        return knet != null && knet.statistics(handleStats) == 0 ? handleStats.number(name) : 0;
    }

    @Override
    public void clear() {
        if (knet != null) {
            LibknetTransport.warn("knet_handle_clear_stats", knet.clearStatistics());
        }
    }
}
