package org.gatun.engine.runtime;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.LinuxException;
import org.gatun.natives.linux.NetworkInterfaces;
import org.gatun.natives.linux.NetworkInterfaces.InterfaceAddress;

/**
 * Queries the interfaces in the calling thread's network namespace. The calls may wait for a kernel lock while any
 * interface is being configured, so the ring thread must not make them. Stateless.
 */
class HostInterfaces {
    /**
     * Returns the addresses of all interfaces.
     *
     * @throws LinuxException if they cannot be listed
     */
    List<InterfaceAddress> addresses() {
        return NetworkInterfaces.getifaddrs();
    }

    /**
     * Returns the index of an interface, or 0 if the name is the label of an IPv4 address and names no interface.
     *
     * @throws LinuxException if the query fails, or the interface has been removed or renamed since it was listed
     */
    int indexOf(final String name) {
        final int index = NetworkInterfaces.ifNametoindex(name);
        final boolean isLabel = index == -LinuxAbi.ENODEV
                && addresses().stream()
                        .anyMatch(listed -> listed.name().equals(name) && listed.address() instanceof Inet4Address);
        return isLabel ? 0 : Errno.check("if_nametoindex", index);
    }

    /**
     * Returns whether an interface is known not to be a member of a multicast group.
     *
     * @param index the interface, or 0 to ask whether no interface is a member
     */
    boolean lacksGroup(final int index, final InetAddress group) {
        final boolean ipv4 = group instanceof Inet4Address;
        final List<String> lines;
        try {
            lines = Files.readAllLines(
                    Path.of("/proc/thread-self/net", ipv4 ? "igmp" : "igmp6"), StandardCharsets.ISO_8859_1);
        } catch (final IOException e) {
            return false;
        }
        // igmp has a line for each interface, followed by indented lines for its groups, as native-order integers.
        // igmp6 has a line for each membership, with the group in the third column.
        final String wanted = ipv4
                ? HexFormat.of()
                        .toHexDigits(ByteBuffer.wrap(group.getAddress())
                                .order(ByteOrder.nativeOrder())
                                .getInt())
                : HexFormat.of().formatHex(group.getAddress());
        boolean isOfInterface = false;
        for (final String line : lines) {
            if (!line.startsWith("\t")) {
                isOfInterface = index == 0 || line.startsWith(index + (ipv4 ? "\t" : " "));
            }
            if (isOfInterface && line.strip().split("\\s+")[ipv4 ? 0 : 2].equalsIgnoreCase(wanted)) {
                return false;
            }
        }
        return true;
    }
}
