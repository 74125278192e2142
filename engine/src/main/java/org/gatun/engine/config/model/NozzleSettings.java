package org.gatun.engine.config.model;

import java.nio.file.Path;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.parser.ConfigFile;

/**
 * The unvalidated {@code nozzle} section, which configures a virtual network device. As in C corosync, an invalid value
 * is reported when the device is created and affects only the device. Immutable.
 *
 * @param name the device name
 * @param ipAddress the base IP address, whose low bits receive the node id; {@code null} if not set
 * @param ipPrefix the network prefix length; {@code null} if not set
 * @param macAddress the base MAC address, whose last two bytes receive the node id; {@code null} if not set
 * @param scripts the absolute directory of the device's up and down scripts
 */
public record NozzleSettings(String name, String ipAddress, String ipPrefix, String macAddress, Path scripts) {
    /** Reads the {@code nozzle} section, or returns {@code null} if no nozzle device is configured. */
    public static NozzleSettings of(final ConfigFile file) {
        final ConfigMap keys = file.keys();
        final String name = keys.getString("nozzle.name");
        return name == null
                ? null
                : new NozzleSettings(
                        name,
                        keys.getString("nozzle.ipaddr"),
                        keys.getString("nozzle.ipprefix"),
                        keys.getString("nozzle.macaddr"),
                        Path.of(file.name()).toAbsolutePath().resolveSibling("updown.d"));
    }
}
