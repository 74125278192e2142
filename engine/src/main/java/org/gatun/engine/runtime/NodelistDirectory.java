package org.gatun.engine.runtime;

import java.net.InetAddress;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.gatun.engine.config.model.IpAddressFormatter;
import org.gatun.engine.config.model.NodeEntry;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.service.NodeDirectory;

/** A node directory backed by the configured nodelist. Not thread-safe. */
abstract class NodelistDirectory implements NodeDirectory {
    private final Supplier<TotemSettings> effective;

    NodelistDirectory(final Supplier<TotemSettings> effective) {
        this.effective = effective;
    }

    final TotemSettings settings() {
        return effective.get();
    }

    @Override
    public final String describe(final int nodeId) {
        final StringBuilder text = new StringBuilder();
        final List<InetAddress> addresses = addresses(nodeId);
        // As in C corosync, the number is the position among the configured links, not the link number.
        for (int i = 0; i < addresses.size(); i++) {
            text.append("r(" + i + ") ip(" + IpAddressFormatter.of(addresses.get(i)) + ") ");
        }
        return text.toString();
    }

    @Override
    public final List<InetAddress> addresses(final int nodeId) {
        final NodeEntry node = find(nodeId);
        return node == null
                ? List.of()
                : node.addresses().stream().filter(Objects::nonNull).toList();
    }

    /** Returns whether the node is configured with a host name that has not resolved yet. */
    final boolean isUnresolved(final int nodeId) {
        final NodeEntry node = find(nodeId);
        return node != null
                && IntStream.range(0, node.addresses().size())
                        .anyMatch(
                                link -> node.isOnLink(link) && node.addresses().get(link) == null);
    }

    private NodeEntry find(final int nodeId) {
        for (final NodeEntry node : settings().nodes()) {
            if (node.nodeId() == nodeId) {
                return node;
            }
        }
        return null;
    }
}
