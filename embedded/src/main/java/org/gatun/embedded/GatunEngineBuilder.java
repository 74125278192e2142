package org.gatun.embedded;

import java.net.InetAddress;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.gatun.GatunException;
import org.gatun.engine.config.ConfigSectionDoc;
import org.gatun.engine.config.CryptoConfigReader;
import org.gatun.engine.config.HostResolver;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.model.CryptoAlgorithms;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.config.parser.ConfigSource;
import org.gatun.engine.config.parser.ConfigurationException;
import org.gatun.engine.runtime.EmbeddedEngine;
import org.gatun.engine.service.ServiceStartException;
import org.gatun.engine.transport.TransportFailedException;
import org.gatun.ipc.IpcException;
import org.gatun.ipc.api.CsError;
import org.gatun.natives.abi.Platform;
import org.gatun.natives.linux.LinuxException;
import org.jspecify.annotations.Nullable;

/**
 * Configures an embedded engine. Settings have the same meaning as in {@code corosync.conf}, and the nodes must agree
 * on them as they must on that file. Not thread-safe.
 */
public final class GatunEngineBuilder {
    private static final String NAME = "GatunEngine";
    private static final int U16_MAX = 65_535;
    private static final String LOG = "logging is configured by the application's SLF4J provider";
    private static final String DAEMON = "it applies only to the daemon";
    private static final List<ConfigSectionDoc> KEYS = ConfigSectionDoc.all();
    /** Prefixes of the keys that have no effect in an embedded engine, each with the reason. */
    private static final Map<String, String> UNSUPPORTED_KEYS = Map.ofEntries(
            Map.entry("nodelist.", "use node(…) instead"),
            Map.entry("totem.key", "use key(…) instead"),
            Map.entry("totem.interface.mcastport", "use port(…) instead"),
            Map.entry("totem.interface.linknumber", "per-link settings require configuration(…)"),
            Map.entry("system.state_dir", "use stateDirectory(…) instead"),
            Map.entry("logging.", LOG),
            Map.entry("gatun.json_log", LOG),
            Map.entry("resources.", DAEMON),
            Map.entry("system.sched_rr", DAEMON),
            Map.entry("system.priority", DAEMON),
            Map.entry("system.move_to_root_cgroup", DAEMON),
            Map.entry("gatun.pid_file", DAEMON));

    private final Map<Integer, String[]> nodes = new LinkedHashMap<>();
    private final Map<String, String> settings = new LinkedHashMap<>();
    /** The builder methods called so far that conflict with a configuration file. */
    private final Set<String> calledMethods = new TreeSet<>();

    private @Nullable Path file;
    private @Nullable Path stateDirectory;
    private HostResolver resolver = HostResolver.ofSystem();
    private int self;
    private int port = 5405;
    private byte @Nullable [] key;
    private boolean hasShutdownHook = true;
    private boolean servesLocalClients;

    GatunEngineBuilder() {
        settings.put("totem.version", "2");
        settings.put("totem.cluster_name", "gatun");
        settings.put("quorum.provider", "corosync_votequorum");
    }

    /**
     * Adds a node to the cluster. The local node must be added too, and its host names must resolve at {@link #start}.
     * With the default transport, a peer's name is resolved again while the peer is unreachable, so it may appear
     * later or change its address.
     *
     * @param nodeId the node id, 1..65535
     * @param addresses an IP address or host name for each of up to eight links. Addresses must be unique, since all
     *     nodes use the same {@link #port}. Nodes in one process can use 127.0.0.1, 127.0.0.2 and so on
     */
    public GatunEngineBuilder node(final int nodeId, final String... addresses) {
        checkNumber("node id", nodeId);
        if (nodes.containsKey(nodeId)) {
            throw new IllegalArgumentException("duplicate node id: nodeId=" + nodeId);
        }
        if (addresses.length == 0) {
            throw new IllegalArgumentException("a node needs one address per link: nodeId=" + nodeId);
        }
        for (final String address : addresses) {
            if (address.matches("[^:]*:\\d+")) {
                throw new IllegalArgumentException(
                        "an address must not include a port, use port(…) instead: address=" + address);
            }
            nodes.forEach((other, theirs) -> {
                if (List.of(theirs).contains(address)) {
                    throw new IllegalArgumentException("nodes " + other + " and " + nodeId
                            + " cannot have the same address, because all nodes use the same port: address=" + address);
                }
            });
        }
        nodes.put(nodeId, addresses.clone());
        calledMethods.add("node");
        return this;
    }

    private static void checkNumber(final String what, final int number) {
        if (number < 1 || number > U16_MAX) {
            throw new IllegalArgumentException(what + " out of range 1.." + U16_MAX + ": number=" + number);
        }
    }

    /** Selects the local node. The default is the node that has an address of this host. */
    public GatunEngineBuilder self(final int nodeId) {
        if (nodeId == 0) {
            throw new IllegalArgumentException("invalid node id: nodeId=0");
        }
        self = nodeId;
        return this;
    }

    /**
     * Sets the UDP port of the first link, 5405 by default. Further links use the following ports.
     *
     * @param number the port, which must be the same on all nodes, so ephemeral ports are not supported
     */
    public GatunEngineBuilder port(final int number) {
        checkNumber("port", number);
        port = number;
        calledMethods.add("port");
        return this;
    }

    /**
     * Enables encryption with AES-256 and SHA-256, unless {@link #set} selects other algorithms.
     *
     * @param secret the shared key of all nodes, 128 to 4096 bytes, as written by {@code corosync-keygen}
     */
    public GatunEngineBuilder key(final byte[] secret) {
        if (secret.length < CryptoConfigReader.KEY_LENGTH_MIN || secret.length > CryptoConfigReader.KEY_LENGTH_MAX) {
            throw new IllegalArgumentException("key length out of range " + CryptoConfigReader.KEY_LENGTH_MIN + ".."
                    + CryptoConfigReader.KEY_LENGTH_MAX + " bytes: length=" + secret.length);
        }
        key = secret.clone();
        calledMethods.add("key");
        settings.putIfAbsent("totem.crypto_cipher", "aes256");
        settings.putIfAbsent("totem.crypto_hash", "sha256");
        return this;
    }

    /**
     * Leaves the engine open when the JVM shuts down. The JVM runs all hooks at once, so this is for a program whose own hook, or whose
     * framework, still uses the cluster then. It must close its stores, connections and servers, and last the engine.
     */
    public GatunEngineBuilder withoutShutdownHook() {
        hasShutdownHook = false;
        return this;
    }

    /**
     * Declines a {@link #key}. Any host that reaches the port can then join the cluster, and read or forge its messages. An engine
     * whose nodes all have loopback addresses needs neither.
     */
    public GatunEngineBuilder withoutEncryption() {
        settings.put(CryptoAlgorithms.SECAUTH, "off");
        calledMethods.add("withoutEncryption");
        return this;
    }

    /**
     * Selects timeouts with which the other nodes continue about a second after a host has died, however many they are:
     * {@code token: 400} and {@code token_coefficient: 0}. A store's default lease then falls to 5.4 s. All nodes need the same
     * timeouts. {@link #set} overrides these.
     *
     * <p>A node that pauses for a second is then excluded, and joins again. <b>Do not use this in a ring with pacemaker, DLM or
     * Proxmox VE</b>, which would fence that node.
     */
    public GatunEngineBuilder shortTimeouts() {
        settings.putIfAbsent("totem.token", "400");
        settings.putIfAbsent("totem.token_coefficient", "0");
        calledMethods.add("shortTimeouts");
        return this;
    }

    /**
     * Sets any other {@code corosync.conf} option, except those that apply only to a daemon. Options in
     * {@code totem.interface} apply to the first link.
     *
     * @param name the section and key, such as {@code totem.token} or {@code quorum.two_node}
     * @param value the value as written in the file
     * @throws IllegalArgumentException if there is no such option
     */
    public GatunEngineBuilder set(final String name, final String value) {
        if (!name.matches("[a-z_]+(\\.[a-z_]+)+") || value.matches("(?s).*[\\n{}].*")) {
            throw new IllegalArgumentException("invalid setting: name=" + name + ", value=" + value);
        }
        if (!ConfigSectionDoc.isListed(KEYS, name)) {
            throw new IllegalArgumentException("corosync.conf has no such setting: name=" + name);
        }
        UNSUPPORTED_KEYS.forEach((start, reason) -> {
            if (name.startsWith(start)) {
                throw new IllegalArgumentException(
                        "setting not supported by the builder, " + reason + ": name=" + name);
            }
        });
        settings.put(name, value);
        calledMethods.add("set");
        return this;
    }

    /**
     * Uses a {@code corosync.conf} file, like a daemon. Nodes, port, key, state directory and other options must then
     * not be set on this builder.
     */
    public GatunEngineBuilder configuration(final Path corosyncConf) {
        file = Objects.requireNonNull(corosyncConf);
        return this;
    }

    /**
     * Sets the directory that stores the last ring sequence number, so that it is never reused, and the votes for
     * {@code quorum.expected_votes_tracking}.
     *
     * <p>Without a directory, sequence numbers are derived from the clock, which is equally safe unless the clock is
     * set back between restarts. Tracked votes are then lost on restart.
     */
    public GatunEngineBuilder stateDirectory(final Path directory) {
        stateDirectory = Objects.requireNonNull(directory);
        calledMethods.add("stateDirectory");
        return this;
    }

    /**
     * Lets other local processes of root and of this user connect, as they would to a daemon. Only one engine per host
     * can use the default socket names; others must {@link #set} {@code gatun.ipc_name_suffix}.
     */
    public GatunEngineBuilder serveLocalClients() {
        servesLocalClients = true;
        return this;
    }

    /** Replaces the system's resolver, for tests. */
    GatunEngineBuilder resolver(final HostResolver names) {
        resolver = names;
        return this;
    }

    /**
     * Starts the engine. The ring forms in the background, and {@link GatunEngine#connect} waits for it. While another
     * process has the node's address and port, or this host lacks the address, the node forms no ring and logs the problem.
     * With a transport other than the default, it terminates instead.
     *
     * @throws GatunException INVALID_PARAM if the configuration is invalid, or has an address outside loopback but neither
     *     {@link #key} nor {@link #withoutEncryption}; INIT if the network cannot be set up or
     *     another engine already serves local clients
     * @throws IllegalStateException if {@link #configuration} is combined with an option that the file replaces
     * @throws UnsupportedOperationException unless this is Linux on x86-64 or aarch64
     */
    public GatunEngine start() {
        Platform.requireSupported();
        if (file != null && !calledMethods.isEmpty()) {
            throw new IllegalStateException("configuration(…) cannot be combined with: " + calledMethods);
        }
        if (file == null && nodes.isEmpty()) {
            throw new GatunException(
                    "start engine: neither node(…) nor configuration(…) was called", CsError.INVALID_PARAM);
        }
        try {
            final EmbeddedEngine engine = EmbeddedEngine.start(
                    source(), resolver, self, file != null || stateDirectory != null, servesLocalClients);
            if (hasShutdownHook) {
                EngineShutdownHook.register(engine);
            }
            return new GatunEngine(engine);
        } catch (final ConfigurationException e) {
            throw new GatunException("start engine: " + e.getMessage(), CsError.INVALID_PARAM, e);
        } catch (final ServiceStartException | TransportFailedException | LinuxException | IpcException e) {
            throw new GatunException("start engine: " + e.getMessage(), CsError.INIT, e);
        }
    }

    private ConfigSource source() {
        if (file != null) {
            return ConfigSource.of(file);
        }
        final ConfigSource text = ConfigSource.ofText(NAME, text());
        final byte[] secret = key;
        return () -> {
            final ConfigFile read = text.read();
            if (CryptoAlgorithms.areUnstated(read.keys())) {
                requireLoopback();
                read.keys().put(CryptoAlgorithms.SECAUTH, ConfigValue.ofString("off"));
            }
            if (secret != null) {
                read.keys().put("totem.key", ConfigValue.ofBinary(secret));
            }
            return read;
        };
    }

    private void requireLoopback() throws ConfigurationException {
        for (final String address : nodes.values().stream().flatMap(Stream::of).toList()) {
            final List<InetAddress> resolved = resolver.resolve(address);
            if (resolved.isEmpty() || !resolved.stream().allMatch(InetAddress::isLoopbackAddress)) {
                throw new ConfigurationException(
                        address
                                + " is no loopback address, so other hosts could join the cluster: call key(…) with the same key on all nodes, or withoutEncryption()");
            }
        }
    }

    private String text() {
        final StringBuilder text = new StringBuilder();
        settings.forEach((name, value) -> section(
                text,
                name.substring(0, name.lastIndexOf('.')),
                name.substring(name.lastIndexOf('.') + 1) + ": " + value));
        final int links = nodes.values().stream()
                .mapToInt(addresses -> addresses.length)
                .max()
                .orElse(0);
        for (int link = 0; link < links; link++) {
            section(text, "totem.interface", "linknumber: " + link + "\nmcastport: " + (port + link));
        }
        final StringBuilder nodeList = new StringBuilder();
        nodes.forEach((nodeId, addresses) -> {
            final StringBuilder keys = new StringBuilder("nodeid: " + nodeId);
            if (links > 1) {
                // With several links, each node needs a name.
                keys.append("\nname: " + addresses[0]);
            }
            for (int link = 0; link < addresses.length; link++) {
                keys.append("\nring" + link + "_addr: " + addresses[link]);
            }
            section(nodeList, "node", keys.toString());
        });
        section(text, "nodelist", nodeList.toString().strip());
        section(
                text,
                "system",
                "state_dir: " + (stateDirectory == null ? System.getProperty("java.io.tmpdir") : stateDirectory));
        return text.toString();
    }

    /** Appends a section. A dotted name produces nested sections. */
    private static void section(final StringBuilder text, final String name, final String content) {
        final String[] names = name.split("\\.");
        text.append(String.join(" {\n", names))
                .append(" {\n")
                .append(content)
                .append('\n')
                .append("}\n".repeat(names.length));
    }
}
