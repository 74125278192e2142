package org.gatun.engine.config;

import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.gatun.engine.config.parser.TextFiles;
import org.gatun.engine.log.Loggers;
import org.gatun.natives.linux.LinuxException;
import org.gatun.natives.linux.NetworkInterfaces;
import org.gatun.natives.linux.Resolver;
import org.slf4j.Logger;

/** Looks up host names and addresses through the C library, without caching. Thread-safe. */
final class SystemHostResolver implements HostResolver {
    private static final Logger LOG = Loggers.get("MAIN");

    /** The addresses are polled, so only the first of several failures in a row is logged. */
    private final AtomicBoolean isFailing = new AtomicBoolean();

    @Override
    public String nodeName() {
        return TextFiles.readOrEmpty(Path.of("/proc/sys/kernel/hostname")).strip();
    }

    @Override
    public List<InetAddress> interfaceAddresses() {
        try {
            final List<InetAddress> addresses = NetworkInterfaces.getifaddrs().stream()
                    .map(NetworkInterfaces.InterfaceAddress::address)
                    .toList();
            isFailing.set(false);
            return addresses;
        } catch (final LinuxException e) {
            if (!isFailing.getAndSet(true)) {
                LOG.error("Cannot list the addresses of this host: {}", e.getMessage());
            }
            return List.of();
        }
    }

    @Override
    public List<InetAddress> resolve(final String name) {
        return Resolver.getaddrinfo(name);
    }

    @Override
    public String nameOf(final InetAddress address) {
        return Resolver.getnameinfo(address);
    }
}
