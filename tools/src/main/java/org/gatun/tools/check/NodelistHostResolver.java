package org.gatun.tools.check;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.gatun.engine.config.HostResolver;
import org.gatun.engine.config.cmap.ConfigMap;

/**
 * A {@link HostResolver} that impersonates a given node of a nodelist. Names are resolved on the local host and cached.
 * Not thread-safe.
 */
record NodelistHostResolver(HostResolver names, Map<String, List<InetAddress>> resolved, String nodeName)
        implements HostResolver {

    /** Returns an instance that matches no node yet. */
    static NodelistHostResolver unnamed(final HostResolver names) {
        return new NodelistHostResolver(names, new HashMap<>(), "");
    }

    /** Returns an instance that impersonates the node at the given position of a nodelist. */
    NodelistHostResolver at(final ConfigMap keys, final long position) {
        final String prefix = "nodelist.node." + position + '.';
        return new NodelistHostResolver(
                names, resolved, keys.getString(prefix + "name", keys.getString(prefix + "ring0_addr", "")));
    }

    /** Returns an instance that prefers the given {@code name=address} pairs, which are separated by spaces. */
    NodelistHostResolver withResolved(final String pairs) {
        final Map<String, List<InetAddress>> known = new HashMap<>(resolved);
        for (final String pair : pairs.split(" ", -1)) {
            final int equals = pair.lastIndexOf('=');
            if (equals > 0) {
                known.put(pair.substring(0, equals), List.of(InetAddress.ofLiteral(pair.substring(equals + 1))));
            }
        }
        return new NodelistHostResolver(names, known, nodeName);
    }

    @Override
    public List<InetAddress> interfaceAddresses() {
        return names.interfaceAddresses();
    }

    @Override
    public List<InetAddress> resolve(final String name) {
        return resolved.computeIfAbsent(name, names::resolve);
    }

    @Override
    public String nameOf(final InetAddress address) {
        return names.nameOf(address);
    }
}
