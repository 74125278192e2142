package org.gatun.engine.transport.udp;

import java.net.InetAddress;

/** Finds the local network interface for a bind address. */
@FunctionalInterface
public interface InterfaceLookup {
    /**
     * A local network interface.
     *
     * @param address the interface's address
     * @param index the interface index, greater than 0
     * @param up whether the interface is administratively up
     */
    record LocalInterface(InetAddress address, int index, boolean up) {}

    /**
     * Returns the interface with exactly this address, otherwise the first one whose subnet contains it, otherwise
     * {@code null}. Called at every interface check.
     *
     * @throws org.gatun.natives.linux.LinuxException if the interfaces cannot be listed
     */
    LocalInterface find(InetAddress bindAddress);
}
