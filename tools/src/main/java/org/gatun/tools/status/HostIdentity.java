package org.gatun.tools.status;

import org.gatun.engine.config.HostResolver;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.config.parser.ConfigurationException;
import org.gatun.engine.runtime.daemon.DaemonOptions;
import org.gatun.tools.text.TerminalText;

/**
 * The names of this host and its cluster, for a view whose engine cannot be queried. Immutable.
 *
 * @param cluster the cluster's name, or an empty string if it is unknown
 */
public record HostIdentity(String host, String cluster) {
    /**
     * Reads the names.
     *
     * @param lastCluster the name that the engine last reported. If it is empty, that in the default corosync.conf is used
     */
    public static HostIdentity read(final String lastCluster) {
        return new HostIdentity(HostResolver.ofSystem().nodeName(), lastCluster.isEmpty() ? configured() : lastCluster);
    }

    private static String configured() {
        try {
            return ConfigFile.read(DaemonOptions.DEFAULT_FILE).keys().getString("totem.cluster_name", "");
        } catch (final ConfigurationException e) {
            return "";
        }
    }

    /** Returns the names as a printable line. */
    public String line() {
        return TerminalText.printable("Host " + host + (cluster.isEmpty() ? "" : " of cluster " + cluster));
    }
}
