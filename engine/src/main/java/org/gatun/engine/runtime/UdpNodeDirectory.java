package org.gatun.engine.runtime;

import java.util.List;
import java.util.function.Supplier;
import org.gatun.engine.config.model.IpAddressFormatter;
import org.gatun.engine.config.model.TotemSettings;

/**
 * The node directory for the {@code udpu} and {@code udp} transports, which have one link and no link status. Not
 * thread-safe.
 */
final class UdpNodeDirectory extends NodelistDirectory {
    UdpNodeDirectory(final Supplier<TotemSettings> effective) {
        super(effective);
    }

    @Override
    public List<Interface> interfaces() {
        return List.of(new Interface(
                "0 " + IpAddressFormatter.of(settings().links().getFirst().bindAddress()), "OK"));
    }

    @Override
    public Status status(final int nodeId, final boolean isMember) {
        final List<Link> links = addresses(nodeId).stream()
                .limit(1)
                .map(address -> new Link(
                        0, true, isMember, false, settings().parameters().netMtu(), IpAddressFormatter.of(address), ""))
                .toList();
        return new Status(isMember, false, false, 0, 0, 0, links);
    }
}
