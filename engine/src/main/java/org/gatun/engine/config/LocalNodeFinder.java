package org.gatun.engine.config;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.gatun.engine.config.model.NodeEntry;

/**
 * Finds the local host's entry in the nodelist, matching names first and addresses last, in the same order as corosync.
 */
record LocalNodeFinder(HostResolver host, List<NodeEntry> nodes) {
    /** Returns the local node, if it is in the list. */
    Optional<NodeEntry> find() {
        final String nodeName = host.nodeName();
        return byShortening(nodeName)
                .or(() -> byName(label(nodeName), LocalNodeFinder::label))
                .or(() -> byAddresses(host.interfaceAddresses()));
    }

    /** Tries the name, and then removes one domain label after another from its end. */
    private Optional<NodeEntry> byShortening(final String name) {
        final int dot = name.lastIndexOf('.');
        return byName(name).or(() -> dot < 0 ? Optional.empty() : byShortening(name.substring(0, dot)));
    }

    private Optional<NodeEntry> byAddresses(final List<InetAddress> own) {
        for (final InetAddress address : own) {
            final String name = Objects.requireNonNullElse(host.nameOf(address), "");
            final Optional<NodeEntry> found = byName(name)
                    .or(() -> byName(label(name)))
                    .or(() -> byName(address instanceof Inet4Address ? address.getHostAddress() : ""));
            if (found.isPresent()) {
                return found;
            }
        }
        // InetAddress compares the bytes only, so the scope of a link-local address does not matter.
        return first(name -> !Collections.disjoint(host.resolve(name), own));
    }

    private Optional<NodeEntry> byName(final String wanted) {
        return byName(wanted, UnaryOperator.identity());
    }

    private Optional<NodeEntry> byName(final String wanted, final UnaryOperator<String> form) {
        return first(name -> !wanted.isEmpty() && form.apply(name).equals(wanted));
    }

    /** Returns the first node whose name or address on link 0 matches. */
    private Optional<NodeEntry> first(final Predicate<String> matches) {
        return nodes.stream()
                .filter(node -> (node.name() != null && matches.test(node.name()))
                        || (node.isOnLink(0)
                                && matches.test(node.ringAddresses().getFirst())))
                .findFirst();
    }

    private static String label(final String name) {
        final int dot = name.indexOf('.');
        return dot < 0 ? name : name.substring(0, dot);
    }
}
