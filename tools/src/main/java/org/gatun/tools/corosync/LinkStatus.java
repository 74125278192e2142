package org.gatun.tools.corosync;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.gatun.client.Cfg;
import org.gatun.client.CfgNodeStatus;
import org.gatun.client.Cmap;
import org.gatun.client.CmapMap;
import org.gatun.client.CmapValue;
import org.gatun.client.CsException;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.tools.cli.ToolFailure;
import org.gatun.tools.cli.ToolOutput;
import org.gatun.tools.text.Json;

/**
 * The status of the links to all configured nodes, as seen by the local node.
 *
 * @param linkTransports the transport protocol of each link, by link number
 * @param nodes the nodes in ascending id order, including the local node
 */
record LinkStatus(int localNodeId, String transport, List<String> linkTransports, List<CfgNodeStatus> nodes) {
    private static final int LINKS_MAX = 8;
    private static final int CONNECTED_BIT = 2;

    static LinkStatus read(final IpcEndpoint endpoint) {
        try (Cmap cmap = Cmap.open(endpoint, CmapMap.ICMAP);
                Cfg cfg = Cfg.open(endpoint, (kind, error) -> {})) {
            final String transport =
                    cmap.find("totem.transport").map(CmapValue::toString).orElse("knet");
            final int local = cfg.localNodeId();
            final List<CfgNodeStatus> nodes = new ArrayList<>();
            for (final int nodeId : nodeNames(cmap).keySet()) {
                nodes.add(cfg.nodeStatus(nodeId));
            }
            final List<String> linkTransports = new ArrayList<>();
            for (int i = 0; i < LINKS_MAX; i++) {
                final Optional<CmapValue> value = cmap.find("totem.interface." + i + ".knet_transport");
                linkTransports.add(value.map(CmapValue::toString).orElse("knet".equals(transport) ? "udp" : ""));
            }
            return new LinkStatus(local, transport, linkTransports, nodes);
        } catch (final CsException e) {
            throw ToolFailure.withCode("Could not initialize corosync configuration API error ", e);
        }
    }

    /** Returns the name of each node in the nodelist, if it has one, in ascending id order. */
    static SortedMap<Integer, Optional<String>> nodeNames(final Cmap cmap) throws CsException {
        final SortedMap<Integer, Optional<String>> names = new TreeMap<>(Integer::compareUnsigned);
        for (final String key : cmap.keys("nodelist.node.")) {
            if (key.endsWith(".nodeid")) {
                final String name = key.substring(0, key.length() - "nodeid".length()) + "name";
                names.put((int) cmap.get(key).asLong(), cmap.find(name).map(CmapValue::toString));
            }
        }
        return names;
    }

    private boolean isLocal(final CfgNodeStatus node) {
        return node.nodeId() == localNodeId;
    }

    /**
     * Returns the node whose entries are used to describe the local links: the last remote node, or the local node if
     * it is the only one.
     */
    private CfgNodeStatus referenceNode() {
        CfgNodeStatus found = nodes.getFirst();
        for (final CfgNodeStatus node : nodes) {
            if (!isLocal(node)) {
                found = node;
            }
        }
        return found;
    }

    void print(final ToolOutput output, final boolean isBrief, final boolean isJson) {
        if (isJson) {
            output.line(json(nodes));
            return;
        }
        output.line("Local node ID " + ToolOutput.unsigned(localNodeId) + ", transport " + transport);
        final List<CfgNodeStatus.Link> links =
                nodes.isEmpty() ? List.of() : referenceNode().links();
        for (int i = 0; i < links.size(); i++) {
            if (links.get(i).isEnabled()) {
                output.line("LINK ID " + i + " " + linkTransports.get(i));
                if (linkTransports.get(i).equals("sctp")) {
                    output.line("**SCTP is deprecated: move this link to udp");
                }
                output.line("\taddr\t= " + links.get(i).source());
                output.print(isBrief ? "\tstatus\t= " : "\tstatus:");
                for (final CfgNodeStatus node : nodes) {
                    output.print(isBrief ? brief(node, i) : full(node, i));
                }
                output.print("\n");
            }
        }
    }

    private String brief(final CfgNodeStatus node, final int link) {
        final CfgNodeStatus.Link on = node.links().get(link);
        return isLocal(node) ? "n" : String.valueOf((on.isEnabled() ? 1 : 0) + (on.isConnected() ? CONNECTED_BIT : 0));
    }

    private String full(final CfgNodeStatus node, final int link) {
        final String state =
                isLocal(node) ? "localhost" : node.links().get(link).isConnected() ? "connected" : "disconnected";
        return "\n\t\tnodeid: %10s:\t%s".formatted(ToolOutput.unsigned(node.nodeId()), state);
    }

    void printNodes(final ToolOutput output, final boolean isJson) {
        if (isJson) {
            output.line(json(reachablePeers()));
            return;
        }
        output.line("Local node ID " + ToolOutput.unsigned(localNodeId) + ", transport " + transport);
        reachablePeers().forEach(node -> printNode(output, node));
    }

    private List<CfgNodeStatus> reachablePeers() {
        return nodes.stream()
                .filter(node -> node.isReachable() && !isLocal(node))
                .toList();
    }

    private void printNode(final ToolOutput output, final CfgNodeStatus node) {
        output.print("nodeid: " + ToolOutput.unsigned(node.nodeId()) + " reachable" + (node.isRemote() ? " remote" : "")
                + (node.isExternal() ? " external" : ""));
        if (node.onwireVersion() > 0) {
            output.print("   onwire (min/max/cur): " + node.onwireMin() + ", " + node.onwireMax() + ", "
                    + node.onwireVersion());
        }
        output.print("\n");
        for (int i = 0; i < node.links().size(); i++) {
            final CfgNodeStatus.Link link = node.links().get(i);
            if (link.isEnabled()) {
                output.line("   LINK: " + i + " " + linkTransports.get(i) + " (" + link.source()
                        + (link.destination().isEmpty() ? "" : "->" + link.destination()) + ") enabled"
                        + (link.isConnected() ? " connected" : "")
                        + (link.isDynamicallyConnected() ? " dynconnected" : "")
                        + " mtu: " + ToolOutput.unsigned(link.mtu()));
            }
        }
        output.print("\n");
    }

    private Json json(final List<CfgNodeStatus> shown) {
        return new Json()
                .put("localNodeId", localNodeId)
                .put("transport", transport)
                .put("nodes", shown.stream().map(this::json));
    }

    private Json json(final CfgNodeStatus node) {
        final List<Json> links = new ArrayList<>();
        for (int i = 0; i < node.links().size(); i++) {
            final CfgNodeStatus.Link link = node.links().get(i);
            if (link.isEnabled()) {
                links.add(new Json()
                        .put("link", i)
                        .put("transport", linkTransports.get(i))
                        .put("connected", link.isConnected())
                        .put("mtu", link.mtu())
                        .put("source", link.source())
                        .put("destination", link.destination()));
            }
        }
        return new Json()
                .put("nodeId", node.nodeId())
                .put("local", isLocal(node))
                .put("reachable", node.isReachable())
                .put("links", links);
    }
}
