package org.gatun.engine.runtime;

import java.net.InetAddress;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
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
        final NodeEntry node = find(nodeId);
        if (node != null) {
            for (int link = 0; link < node.addresses().size(); link++) {
                if (node.addresses().get(link) != null) {
                    text.append("r(")
                            .append(link)
                            .append(") ip(")
                            .append(IpAddressFormatter.of(node.addresses().get(link)))
                            .append(") ");
                }
            }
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

    private NodeEntry find(final int nodeId) {
        for (final NodeEntry node : settings().nodes()) {
            if (node.nodeId() == nodeId) {
                return node;
            }
        }
        return null;
    }
}
