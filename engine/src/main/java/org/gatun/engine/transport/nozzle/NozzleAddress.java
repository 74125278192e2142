package org.gatun.engine.transport.nozzle;

import java.net.Inet4Address;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.regex.Pattern;
import org.gatun.engine.config.model.NozzleSettings;
import org.gatun.engine.config.parser.LenientNumberParser;

/**
 * The IP address of a node's nozzle device, derived from the {@code nozzle} section and the node id.
 *
 * @param ip the address, whose host bits are taken from the node id
 * @param prefix the network prefix length in bits
 */
record NozzleAddress(String ip, int prefix) {
    private static final String DEFAULT_MAC = "54:54:01:00:00:00";
    private static final int MAC_LENGTH = 17;
    private static final int MAC_KEPT = 12;
    private static final Pattern MAC_START = Pattern.compile("([0-9A-Fa-f]{2}:){4}");
    private static final int PREFIX_MIN = 8;
    private static final int PREFIX_MAX_IPV4 = 30;
    private static final int PREFIX_MAX_IPV6 = 64;

    /**
     * Returns the node's MAC address. It ends in the node id, which is used to route frames.
     *
     * @throws IllegalArgumentException if the configured address is invalid
     */
    static String mac(final NozzleSettings settings, final int nodeId) {
        final String configured = settings.macAddress() == null ? DEFAULT_MAC : settings.macAddress();
        if (configured.length() != MAC_LENGTH || !MAC_START.matcher(configured).lookingAt()) {
            throw new IllegalArgumentException("nozzle.macaddr is not a MAC address: " + configured);
        }
        final HexFormat hex = HexFormat.of();
        return configured.substring(0, MAC_KEPT)
                + hex.toHexDigits((byte) (nodeId >> 8))
                + ':'
                + hex.toHexDigits((byte) nodeId);
    }

    /**
     * Returns the node's IP address.
     *
     * @throws IllegalArgumentException if the configured address or prefix is invalid
     */
    static NozzleAddress of(final NozzleSettings settings, final int nodeId) {
        final int colons = settings.ipAddress().indexOf("::");
        final int max = colons < 0 ? PREFIX_MAX_IPV4 : PREFIX_MAX_IPV6;
        final int prefix =
                (int) LenientNumberParser.integer(settings.ipPrefix()).orElse(0);
        if (prefix < PREFIX_MIN || prefix > max) {
            throw new IllegalArgumentException(
                    "nozzle.ipprefix is not between " + PREFIX_MIN + " and " + max + ": " + prefix);
        }
        final String ip = colons < 0
                ? ipv4(settings.ipAddress(), prefix, nodeId)
                : settings.ipAddress().substring(0, colons) + "::" + Integer.toHexString(nodeId);
        return new NozzleAddress(ip, prefix);
    }

    private static String ipv4(final String configured, final int prefix, final int nodeId) {
        final byte[] bytes;
        try {
            bytes = Inet4Address.ofLiteral(configured).getAddress();
        } catch (final IllegalArgumentException e) {
            throw new IllegalArgumentException("nozzle.ipaddr is not an IP address: " + configured, e);
        }
        final int hostBits = -1 >>> prefix;
        final int address = (ByteBuffer.wrap(bytes).getInt() & ~hostBits) | (nodeId & hostBits);
        return (address >>> 24) + "." + (address >> 16 & 0xff) + '.' + (address >> 8 & 0xff) + '.' + (address & 0xff);
    }
}
