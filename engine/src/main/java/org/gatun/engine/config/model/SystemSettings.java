package org.gatun.engine.config.model;

import java.nio.file.Files;
import java.nio.file.Path;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValueType;
import org.gatun.engine.config.cmap.DecimalParser;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.config.parser.ConfigurationException;
import org.gatun.ipc.transport.IpcTransportType;

/**
 * The validated {@code system} section. Immutable.
 *
 * @param ipcType the IPC transport offered to clients
 * @param roundRobin whether to request real-time scheduling at the highest priority
 * @param priority the priority without real-time scheduling: {@code max}, {@code min}, a number, or {@code null} to
 *     leave it unchanged
 * @param moveToRootCgroup {@code yes}, {@code no} or {@code auto}
 * @param stateDirectory the existing directory that stores the ring id and the tracked expected votes
 */
public record SystemSettings(
        IpcTransportType ipcType,
        boolean roundRobin,
        String priority,
        String moveToRootCgroup,
        boolean allowKnetHandleFallback,
        Path stateDirectory) {
    /** The default state directory. */
    public static final Path DEFAULT_STATE_DIRECTORY = Path.of("/var/lib/corosync");

    /** Reads the section with {@link #DEFAULT_STATE_DIRECTORY}; see {@link #read(ConfigFile, Path)}. */
    public static SystemSettings read(final ConfigFile file) throws ConfigurationException {
        return read(file, DEFAULT_STATE_DIRECTORY);
    }

    /**
     * Reads the {@code system} section, whose enumerated values the parser has already validated.
     *
     * @param defaultStateDirectory the state directory if the file names none
     * @throws ConfigurationException with exit status 16 if the state directory is missing, or 8 if the priority is
     *     invalid
     */
    public static SystemSettings read(final ConfigFile file, final Path defaultStateDirectory)
            throws ConfigurationException {
        final ConfigMap keys = file.keys();
        final Path stateDirectory = file.path("system.state_dir", defaultStateDirectory);
        if (!Files.isDirectory(stateDirectory)) {
            throw file.invalid(
                    ConfigurationException.EXIT_STATE_DIRECTORY,
                    "system.state_dir",
                    stateDirectory + " is not a directory");
        }
        return new SystemSettings(
                "socket".equals(keys.getString("system.qb_ipc_type")) ? IpcTransportType.SOCKET : IpcTransportType.SHM,
                !"no".equals(keys.getString("system.sched_rr")),
                priority(file),
                keys.getString("system.move_to_root_cgroup", "auto"),
                "yes".equals(keys.getString("system.allow_knet_handle_fallback")),
                stateDirectory);
    }

    private static String priority(final ConfigFile file) throws ConfigurationException {
        final String key = "system.priority";
        final String text = file.keys().getString(key);
        // As in corosync, system.priority applies only if system.sched_rr is off.
        if (text == null || !"no".equals(file.keys().getString("system.sched_rr"))) {
            return null;
        }
        if (!text.equals("max") && !text.equals("min") && DecimalParser.parse(ConfigValueType.I32, text) == null) {
            throw file.unexpected(ConfigurationException.EXIT_CONFIGURATION, key, "max, min or a number");
        }
        return text;
    }
}
