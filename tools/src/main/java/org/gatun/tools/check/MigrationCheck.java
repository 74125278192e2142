package org.gatun.tools.check;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.gatun.engine.config.ConfigSectionDoc;
import org.gatun.engine.config.CryptoConfigReader;
import org.gatun.engine.config.HostResolver;
import org.gatun.engine.config.MisspelledKey;
import org.gatun.engine.config.TotemConfigReader;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.model.CryptoAlgorithms;
import org.gatun.engine.config.model.GatunSettings;
import org.gatun.engine.config.model.LinkSettings;
import org.gatun.engine.config.model.NodeEntry;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.config.parser.ConfigurationException;
import org.gatun.engine.service.MemberCmapKeys;
import org.gatun.engine.service.votequorum.QuorumPrediction;
import org.gatun.tools.observe.EngineState;

/**
 * The preflight check for migrating this host from C corosync to Gatun. It covers the configuration, the host, and
 * whether the cluster can tolerate this node's restart. Not thread-safe.
 */
public final class MigrationCheck {
    private static final String UNIT = "corosync.service";

    /** How Gatun differs from C corosync, by a regular expression for the keys concerned. */
    private static final Map<String, String> DIFFERENCES = Map.of(
            "gatun\\..*", "ignored by C corosync, but takes effect in Gatun",
            "totem\\.block_unlisted_ips",
                    "over udp and udpu, Gatun always drops packets from nodes that are not in the nodelist, regardless of "
                            + "this setting",
            "totem\\.interface\\.\\d\\.knet_transport", "Gatun needs libknet for sctp",
            "nozzle\\.macaddr", "if it is invalid, Gatun logs this and continues without the device; C corosync exits",
            "quorum\\.expected_votes_tracking",
                    "Gatun persists the expected votes when they increase; C corosync writes 0 once, and does not start "
                            + "without that file",
            "totem\\.(max_messages|window_size)",
                    "over knet, Gatun also limits how many bytes a node sends per token visit; without this key, it is faster for writers that wait");

    private final MigrationHostState host;
    private final Optional<EngineState> engine;
    private final List<CheckFinding> findings = new ArrayList<>();

    private MigrationCheck(final MigrationHostState host, final Optional<EngineState> engine) {
        this.host = host;
        this.engine = engine;
    }

    /**
     * Runs all checks without changing anything.
     *
     * @param path the configuration file of this host
     */
    public static MigrationCheck of(
            final Path path,
            final Optional<EngineState> engine,
            final HostResolver names,
            final MigrationHostState host) {
        final ConfigurationCheck check = ConfigurationCheck.of(List.of(path), engine, names);
        final MigrationCheck migration = new MigrationCheck(host, engine);
        migration.findings.addAll(check.files());
        final List<CheckFinding> reload = check.reload().orElse(List.of());
        // An unchanged file has findings too, if the host lacks an address or the expected votes have been changed.
        final List<String> ofUnchangedFile = List.of(CheckFinding.HOST, "quorum");
        if (reload.stream().map(CheckFinding::key).allMatch(ofUnchangedFile::contains)) {
            reload.forEach(one -> migration.findings.add(CheckFinding.warning(one.key(), one.text())));
        } else {
            migration.findings.add(CheckFinding.warning(
                    path.toString(),
                    "differs from the running configuration and takes effect on restart: gatun check shows the "
                            + "differences"));
        }
        try {
            final ConfigFile file = ConfigFile.read(path);
            migration.encryption(file.keys());
            if (migration.isReady()) {
                migration.configuration(file, names);
            }
        } catch (final ConfigurationException e) {
            if (migration.isReady()) {
                migration.findings.add(CheckFinding.error(path.toString(), e.getMessage()));
            }
        }
        migration.unit();
        migration.pacemaker();
        return migration;
    }

    /** Compares Gatun's encryption with that of the running engine, or else of the installed C corosync. service.sh looks for the error. */
    private void encryption(final ConfigMap keys) {
        final CryptoAlgorithms next = CryptoAlgorithms.of(keys);
        final ConfigMap presentKeys = engine.map(EngineState::keys).orElse(keys);
        final CryptoAlgorithms present = host.corosyncDefault()
                .map(byDefault -> CryptoAlgorithms.ofCorosync(presentKeys, byDefault))
                .or(() -> engine.map(EngineState::encryption))
                .orElse(next);
        final boolean isSecauthValid = List.of("on", "off").contains(keys.getString(CryptoAlgorithms.SECAUTH, "on"));
        if (present.equals(next) && isSecauthValid) {
            return;
        }
        final boolean namesAlgorithm =
                keys.get(CryptoAlgorithms.CIPHER) != null || keys.get(CryptoAlgorithms.HASH) != null;
        final String lines = present.hasHash() || (namesAlgorithm && isSecauthValid)
                ? "\"crypto_cipher: " + present.cipher() + "\" and \"crypto_hash: " + present.hash() + '"'
                : "\"secauth: off\"";
        findings.add(new CheckFinding(
                engine.isPresent() ? CheckFinding.Level.ERROR : CheckFinding.Level.WARNING,
                "encryption",
                (engine.isPresent() ? "the running engine" : "the installed C corosync") + " uses " + present.describe()
                        + ", but with this file Gatun would "
                        + (isSecauthValid ? "use " + next.describe() : "refuse the value of secauth")
                        + ". To keep the ring as it is, put " + lines + " in the totem section on all nodes"));
    }

    /** Checks the configuration as the engine will read it on this host. */
    private void configuration(final ConfigFile file, final HostResolver names) throws ConfigurationException {
        final GatunSettings gatunSettings = GatunSettings.read(file);
        final TotemSettings totem = new TotemConfigReader(file, names).read();
        keys(file);
        totem.publish(file.keys());
        if (totem.knet() != null && totem.knet().crypto().isEnabled()) {
            keyPermissions(CryptoConfigReader.keyFile(file));
        }
        if (!isGatun()) {
            findings.addAll(MigrationOutlook.of(file.keys(), totem, gatunSettings));
        }
        if (engine.isEmpty()) {
            ports(totem);
            return;
        }
        final EngineState running = engine.get();
        peers(totem, running);
        quorum(totem.localNode().nodeId(), running);
    }

    private void keys(final ConfigFile file) {
        final List<ConfigSectionDoc> known = ConfigSectionDoc.all();
        // The configuration check has reported these.
        final List<String> misspelled =
                MisspelledKey.findAll(file).stream().map(MisspelledKey::key).toList();
        for (final String key : file.keys().list("")) {
            if (!file.sets(key) || misspelled.contains(key)) {
                continue;
            }

            if (!ConfigSectionDoc.isListed(known, key)) {
                findings.add(
                        CheckFinding.warning(key, "unknown to both Gatun and C corosync (" + file.where(key) + ')'));
            } else {
                DIFFERENCES.keySet().stream()
                        .filter(key::matches)
                        .forEach(keys -> findings.add(
                                CheckFinding.note(key, DIFFERENCES.get(keys) + " (" + file.where(key) + ')')));
            }
        }
    }

    private void keyPermissions(final Path key) {
        if (key == null) {
            return;
        }
        try {
            final Set<PosixFilePermission> keyPermissions = Files.getPosixFilePermissions(key);
            if (keyPermissions.contains(PosixFilePermission.OTHERS_READ)
                    || keyPermissions.contains(PosixFilePermission.GROUP_READ)) {
                findings.add(CheckFinding.warning(
                        key.toString(),
                        "is readable by users other than its owner (" + PosixFilePermissions.toString(keyPermissions)
                                + "): chmod 400 " + key));
            }
        } catch (final IOException e) {
            findings.add(CheckFinding.error(key.toString(), "cannot read its permissions: " + e.getMessage()));
        }
    }

    private void ports(final TotemSettings totem) {
        for (final LinkSettings link : totem.links()) {
            if (host.udpPorts().contains(link.port())) {
                findings.add(CheckFinding.error(
                        "port " + link.port(),
                        "is in use by another process: ss -ulpn sport = :" + link.port() + " shows which"));
            }
        }
    }

    private void peers(final TotemSettings totem, final EngineState running) {
        final ConfigMap keys = running.keys();
        for (final NodeEntry node : totem.nodes()) {
            final int id = node.nodeId();
            final String name = "node " + Integer.toUnsignedString(id);
            final long version = keys.getU64(MemberCmapKeys.key(id, "config_version"), totem.configVersion());
            if (!running.members().contains(id)) {
                findings.add(CheckFinding.warning(name, "is not in the ring: only one node should be down at a time"));
            } else if (version != totem.configVersion()) {
                findings.add(CheckFinding.warning(
                        name,
                        "has configuration version " + version + ", but this file has version "
                                + totem.configVersion()));
            }
        }
    }

    /** Checks whether the other nodes keep quorum while this node restarts. */
    private void quorum(final int ownId, final EngineState running) {
        final Set<Integer> others = new HashSet<>(running.members());
        others.remove(ownId);
        if (others.isEmpty()) {
            findings.add(CheckFinding.warning(
                    "quorum", "no other node is in the ring: the cluster is briefly unavailable during the migration"));
        } else if (running.keys().getString("quorum.provider") != null) {
            final QuorumPrediction votes =
                    running.predictQuorum(running.keys(), others.iterator().next(), others);
            final String text =
                    "while this node is down, the others need " + votes.quorum() + " votes and have " + votes.votes();
            findings.add(
                    votes.votes() < votes.quorum()
                            ? CheckFinding.error("quorum", text)
                            : CheckFinding.note("quorum", text));
        }
    }

    private void unit() {
        if (engine.isEmpty()) {
            findings.add(CheckFinding.warning(
                    UNIT, "no engine is running on this host, so the cluster state cannot be checked"));
        } else if (isGatun()) {
            findings.add(CheckFinding.note(UNIT, "Gatun is already running on this host"));
        } else if (!host.unit().equals("active")) {
            findings.add(CheckFinding.warning(UNIT, "did not start the running engine: stop that engine manually"));
        }
        if (!host.isEnabled()) {
            findings.add(CheckFinding.note(UNIT, "is not enabled at boot, and the migration does not enable it"));
        }
    }

    /** Returns true if the running engine is already Gatun. */
    public boolean isGatun() {
        return engine.isPresent() && engine.get().isGatun();
    }

    private void pacemaker() {
        if (host.pacemaker().isEmpty()) {
            return;
        }
        final PacemakerState state = host.pacemaker().get();
        final String id = engine.map(running -> Integer.toUnsignedString(running.localNodeId()))
                .orElse("");
        for (final PacemakerState.Node node : state.nodes()) {
            if (!node.isClean()) {
                findings.add(CheckFinding.error(
                        "pacemaker",
                        "does not know the resource state of " + node.name() + " and must fence it first"));
            } else if (!node.isOnline()) {
                findings.add(CheckFinding.warning("pacemaker", "is not running on " + node.name()));
            } else if (node.id().equals(id)) {
                findings.add(CheckFinding.note(
                        "pacemaker",
                        "has " + node.resources() + " of its resources on this node: they "
                                + (state.isInMaintenance()
                                        ? "stay here, because maintenance mode is on"
                                        : "move to other nodes, unless you run crm_attribute -n maintenance-mode -v true"
                                                + " (never with sbd or DLM)")));
            }
        }
    }

    /** Returns all findings. */
    public List<CheckFinding> findings() {
        return List.copyOf(findings);
    }

    /** Returns true if no finding is an error. */
    public boolean isReady() {
        return findings.stream().noneMatch(finding -> finding.level() == CheckFinding.Level.ERROR);
    }
}
