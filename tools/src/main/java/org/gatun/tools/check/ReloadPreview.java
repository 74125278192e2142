package org.gatun.tools.check;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.gatun.engine.config.ConfigDifference;
import org.gatun.engine.config.ConfigReload;
import org.gatun.engine.config.KeyConsistencyRule;
import org.gatun.engine.config.ReloadRules;
import org.gatun.engine.config.TotemConfigReader;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.model.CryptoAlgorithms;
import org.gatun.engine.config.model.EffectiveConfig;
import org.gatun.engine.config.model.QuorumProblem;
import org.gatun.engine.config.model.QuorumSettings;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.config.model.TotemTunables;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.config.parser.ConfigurationException;
import org.gatun.engine.service.votequorum.QuorumPrediction;
import org.gatun.engine.transport.RingTransport;
import org.gatun.tools.health.ClusterHealth;
import org.gatun.tools.health.QuorumRisk;
import org.gatun.tools.observe.EngineState;

/**
 * Predicts the effect of reloading a file on the local engine, by running the engine's own reload logic on a copy of
 * its keys. Not thread-safe.
 */
final class ReloadPreview {
    private static final String VERSION = "totem.config_version";
    private static final String LOCAL_POSITION = "nodelist.local_node_pos";

    private final EngineState engine;
    private final ConfigMap oldKeys;
    private final ConfigFile file;
    private final TotemSettings before;
    private final ConfigReload reload;
    private final ConfigMap keys;
    private final List<CheckFinding> findings = new ArrayList<>();

    private ReloadPreview(final EngineState engine, final Path path, final NodelistHostResolver names)
            throws ConfigurationException {
        this.engine = engine;
        oldKeys = engine.keys();
        file = ConfigFile.read(path);
        final ConfigFile running = ConfigFile.of("the running engine", engine.keys());
        // The file of the running key may be gone. Its fingerprint is compared instead.
        NodeConfigFiles.useAnyKey(running.keys());
        // Another engine may have read these keys differently.
        running.keys().delete(CryptoAlgorithms.SECAUTH);
        running.keys()
                .put(
                        CryptoAlgorithms.CIPHER,
                        ConfigValue.ofString(engine.encryption().cipher()));
        running.keys()
                .put(
                        CryptoAlgorithms.HASH,
                        ConfigValue.ofString(engine.encryption().hash()));
        // A name may have had another address when the engine resolved it. C corosync does not publish that.
        final NodelistHostResolver oldNames =
                names.withResolved(Objects.toString(engine.statistics().get("stats.engine.resolved_names"), ""));
        before = new TotemConfigReader(running, oldNames.at(running.keys(), oldKeys.getU32(LOCAL_POSITION, 0))).read();
        reload = ConfigReload.prepare(
                ConfigFile.read(path),
                new EffectiveConfig(oldKeys, before),
                names,
                /* followsPeers= */ false,
                conditions(engine));
        keys = engine.keys();
        reload.commit(keys);
    }

    /**
     * Returns findings about what would change and which nodes would be disrupted. The list is empty if the file is
     * already in effect.
     *
     * @throws ConfigurationException if the engine would reject the file
     */
    static List<CheckFinding> of(final EngineState engine, final Path path, final NodelistHostResolver names)
            throws ConfigurationException {
        final ReloadPreview preview = new ReloadPreview(engine, path, names);
        // C corosync publishes no fingerprint.
        preview.reload
                .differences(Objects.toString(engine.statistics().get("stats.engine.key_fingerprint"), ""))
                .forEach(preview::describe);
        // C corosync keeps its old knet ping timers when a reload changes the token timeout. That alone is no change.
        if (!preview.findings.isEmpty()) {
            preview.effectiveTimers();
            preview.restartAdvice();
            preview.version();
            preview.members();
        }
        preview.votes();
        preview.findings.addAll(CheckFinding.ofHost(
                preview.reload.effective().totem().nodes(),
                preview.before.localNode().nodeId(),
                names.names()));
        if (engine.isCryptoChangePending()) {
            preview.findings.add(CheckFinding.warning(NodeConfigFiles.KEY, ClusterHealth.KEY_ROTATION_PENDING));
        }
        return preview.findings;
    }

    private static ReloadRules.Conditions conditions(final EngineState engine) {
        final Map<Integer, List<Integer>> members = new HashMap<>();
        for (final int id : engine.members()) {
            final String prefix = "stats.knet.node" + Integer.toUnsignedString(id) + ".link";
            members.put(id, ReloadRules.Conditions.links(link -> engine.number(prefix + link + ".connected") != 0));
        }
        return new ReloadRules.Conditions(
                members,
                EngineState.number(engine.settings().get("runtime.safe_delivery")) != 0,
                Objects.toString(
                        engine.statistics().get("stats.engine.address_change_obstacle"), RingTransport.FIXED_ADDRESSES),
                Integer.parseUnsignedInt(Objects.toString(engine.statistics().get("stats.engine.dlm_node"), "0")));
    }

    private void describe(final ConfigDifference difference) {
        final String name = difference.name();
        final String change = difference.from() + " -> " + difference.to();
        final String where = " (" + file.where(difference.key()) + ')';
        final KeyConsistencyRule rule = KeyConsistencyRule.of(difference.key());
        switch (difference.kind()) {
            case SETTING -> {
                // The engine's keys include those of services and clients, which a reload leaves alone.
                if (!difference.to().equals(ConfigDifference.UNSET) || keys.get(name) == null) {
                    final String device = difference.needsDeviceRestart() ? ", once corosync-qdevice restarts" : "";
                    add(name, change + where + device, rule.whenChanged());
                }
            }
            case ADDRESS -> add(name, change + ", because the name now resolves to that address", null);
            case SECRET_KEY -> add(name, "sha256 " + change, rule.whenChanged());
            case NEEDS_RESTART -> {
                final String text = "remains " + difference.from() + " until the engine restarts, then becomes "
                        + difference.to() + where;
                if (rule.agreement() == KeyConsistencyRule.Agreement.NEEDED) {
                    add(
                            name,
                            text + "; stop all engines before starting any with the new value, which interrupts quorum",
                            rule.whenNodesDiffer());
                } else {
                    add(name, text, null);
                }
            }
        }
    }

    /** Adds a warning, or a note if {@code harm} is {@code null}. */
    private void add(final String name, final String text, final String harm) {
        findings.add(harm == null ? CheckFinding.note(name, text) : CheckFinding.warning(name, text + ": " + harm));
    }

    /** Reports changes of the effective timers, including derived ones. */
    private void effectiveTimers() {
        final List<String> changes = new ArrayList<>();
        for (final String key : keys.list(TotemTunables.EFFECTIVE_PREFIX)) {
            final ConfigValue old = oldKeys.get(key);
            // The port is not a timer, and C corosync publishes it only since 3.1.10.
            if (!key.endsWith(".mcastport") && !Objects.equals(old, keys.get(key))) {
                changes.add(key.substring(TotemTunables.EFFECTIVE_PREFIX.length()) + ' '
                        + (old == null ? "unset" : old.plain()) + " -> "
                        + keys.get(key).plain());
            }
        }
        if (!changes.isEmpty()) {
            findings.add(CheckFinding.note("effective values", String.join(", ", changes)));
            final FailureDetectionTimeouts timers = FailureDetectionTimeouts.of(keys);
            if (!timers.equals(FailureDetectionTimeouts.of(oldKeys))) {
                findings.add(CheckFinding.note(
                        "failover",
                        timers + ", instead of "
                                + FailureDetectionTimeouts.of(oldKeys).failoverMs() / 1000.0 + " s"));
                WatchdogLimit.detect()
                        .filter(limit -> !limit.allows(timers))
                        .ifPresent(limit -> findings.add(CheckFinding.warning("watchdog", limit.description())));
            }
        }
    }

    private void restartAdvice() {
        if (!reload.ignoredKeys().isEmpty()) {
            new QuorumRisk(engine)
                    .ofRestart(List.of(before.localNode().nodeId()))
                    .ifPresent(risk -> findings.add(CheckFinding.warning("restart", risk)));
            HostPlatform.LOCAL.restartAdvice().ifPresent(advice -> findings.add(CheckFinding.note("restart", advice)));
        }
    }

    private void version() {
        final long old = oldKeys.getU64(VERSION, 0);
        if (old != 0 && Long.compareUnsigned(file.keys().getU64(VERSION, 0), old) <= 0) {
            findings.add(CheckFinding.warning(
                    VERSION,
                    "should increase with each change; the running version is "
                            + Long.toUnsignedString(old) + " ("
                            + file.where(VERSION) + ')'));
        }
    }

    /** Reports current members that would be cut off. */
    private void members() {
        for (final int id : reload.rules().removedMembers()) {
            findings.add(CheckFinding.error(
                    "node " + Integer.toUnsignedString(id),
                    "is in the ring but no longer in the file: stop its engine first, or it is excluded like a "
                            + "failed node"));
        }
        for (final int id : reload.rules().cutOffMembers()) {
            findings.add(CheckFinding.error(
                    "node " + Integer.toUnsignedString(id),
                    "is unreachable over the remaining links and would be excluded from the ring"));
        }
    }

    private void votes() {
        if (!QuorumSettings.VOTEQUORUM.equals(keys.getString("quorum.provider"))) {
            return;
        }
        // Keys that a reload ignores can conflict with the new ones, although the file itself is consistent.
        final List<QuorumProblem> ofFile = QuorumSettings.of(file.keys()).problems();
        QuorumSettings.of(keys).problems().stream()
                .filter(problem -> problem.level() != QuorumProblem.Level.NOTE && !ofFile.contains(problem))
                .forEach(problem -> findings.add(
                        CheckFinding.warning(problem.key(), problem.text() + " (until the engine restarts)")));
        final int id = before.localNode().nodeId();
        final QuorumRisk risk = new QuorumRisk(engine);
        final QuorumPrediction now = risk.current();
        final QuorumPrediction then = engine.predictQuorum(keys, id, engine.members());
        final Optional<String> loss = risk.ofReload(then);
        if (loss.isPresent()) {
            findings.add(CheckFinding.error("quorum", loss.get()));
        } else if (then.quorum() != now.quorum() || (!findings.isEmpty() && then.votes() != now.votes())) {
            findings.add(CheckFinding.note(
                    "quorum",
                    "needs " + then.quorum() + " votes instead of " + now.quorum()
                            + "; the members of the ring have "
                            + then.votes()));
        }
    }
}
