package org.gatun.engine.runtime;

import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.gatun.engine.config.ConfigDifference;
import org.gatun.engine.config.ConfigReload;
import org.gatun.engine.config.LoggingConfigReader;
import org.gatun.engine.config.MisspelledKey;
import org.gatun.engine.config.ReloadRules;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.model.ConfigSummary;
import org.gatun.engine.config.model.ConfigSummary.Finding;
import org.gatun.engine.config.model.CryptoSettings;
import org.gatun.engine.config.model.EffectiveConfig;
import org.gatun.engine.config.model.IpAddressFormatter;
import org.gatun.engine.config.model.KnetLink;
import org.gatun.engine.config.model.SharedKey;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.config.model.TotemTunables;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.config.parser.ConfigurationException;
import org.gatun.engine.log.LogMarkers;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.log.RateLimiter;
import org.gatun.engine.runtime.journal.JournalRecorder;
import org.gatun.engine.runtime.loop.PeriodicAgent;
import org.gatun.engine.service.EngineControl;
import org.gatun.engine.service.stats.StatisticsMap;
import org.gatun.engine.totem.srp.SingleRing;
import org.gatun.engine.transport.KeyRotation;
import org.gatun.engine.transport.RingTransport;
import org.gatun.engine.worker.Agent;
import org.gatun.engine.worker.BlockingTaskExecutor;
import org.gatun.ipc.api.CsError;
import org.slf4j.Logger;

/**
 * Holds the effective configuration and changes it at run time, on a reload or when a client sets a {@code totem} or
 * {@code logging} key. A change is fully validated before {@link #apply} makes any of it effective. Settings that
 * cannot change at run time keep their values, which is logged.
 *
 * <p>Confined to the ring thread. Disk and DNS access runs on a background thread.
 */
final class LiveConfiguration {
    private static final Logger LOG = Loggers.get("CFG");
    private static final String TOTEM_IN_PROGRESS = "config.totemconfig_reload_in_progress";
    private static final String IN_PROGRESS = "config.reload_in_progress";
    private static final String STATUS = "config.reload_status";
    private static final String ERROR_MESSAGE = "config.reload_error_message";
    private static final String REMOVED = "it has been removed, and has no quorum without a remaining node; ";
    /** The keys whose change by a client is drift. A temporary {@code logging.debug} is not. */
    private static final List<String> CLIENT_SETTINGS = List.of("totem.", "quorum.");

    private static final int ERROR_LOG_BURST = 10;
    private static final ConfigValue YES = ConfigValue.ofU8(1);
    private static final ConfigValue NO = ConfigValue.ofU8(0);

    private final EngineConfiguration configuration;
    private final EngineHost process;
    private final ConfigMap keys;
    private final SingleRing ring;
    private final RingTransport transport;
    private final BlockingTaskExecutor reader;
    private final ConfigFileMonitor fileMonitor;
    private final AddressChangeMonitor addressChanges;
    private final Consumer<ConfigSummary> summaries;
    private final Supplier<ReloadRules.Conditions> conditions;
    private final JournalRecorder journal;
    /** The callbacks of pending reloads, starting with the one in progress. */
    private final ArrayDeque<Consumer<EngineControl.Reload>> waiting = new ArrayDeque<>();

    private final RateLimiter errorLogLimiter = new RateLimiter(ERROR_LOG_BURST, RateLimiter.DEFAULT_INTERVAL_NS);
    private EffectiveConfig effective;
    private CryptoId loadedCrypto = new CryptoId("", "", ConfigValue.ofString(""));
    /** The crypto settings that the transport sends with until it activates the loaded ones. */
    private CryptoId previousCrypto = loadedCrypto;

    private boolean changing;
    /** How often the file check has found the current reload unfinished. */
    private int reloadChecks;

    /** The quorum device's keys when it last registered, or {@code null} if it has not. */
    private ConfigMap deviceKeysAtStart;

    private int[] successors = {};
    /** Why the last reload was refused or is overdue, or an empty string. */
    private String refusal = "";
    /** The configuration requested by the latest logging key change, until the background thread validates it. */
    private final AtomicReference<EffectiveConfig> pendingLogging = new AtomicReference<>();

    /** Identifies crypto settings without holding their key. */
    private record CryptoId(String cipher, String hash, ConfigValue keyFingerprint) {}

    /**
     * Creates the live configuration and starts tracking key changes.
     *
     * @param reader reads files and resolves names
     * @param summaries receives the summary of the configuration, now and whenever it may have changed
     */
    LiveConfiguration(
            final EngineConfiguration configuration,
            final EngineHost process,
            final SingleRing ring,
            final RingTransport transport,
            final BlockingTaskExecutor reader,
            final Consumer<ConfigSummary> summaries,
            final Supplier<ReloadRules.Conditions> conditions,
            final JournalRecorder journal) {
        this.configuration = configuration;
        this.process = process;
        this.keys = configuration.keys();
        this.ring = ring;
        this.transport = transport;
        this.reader = reader;
        this.summaries = summaries;
        this.conditions = conditions;
        this.journal = journal;
        this.fileMonitor = new ConfigFileMonitor(this::running, this::publishSummary);
        // A node outside the ring returns with the addresses of its file, so DLM need not wait for it.
        this.addressChanges =
                new AddressChangeMonitor(() -> transport.pendingAddressChanges(ring::isMember), this::publishSummary);
        this.effective = new EffectiveConfig(keys.copy(), configuration.totem());
        if (totem().knet() != null) {
            updateKeyFingerprint();
        }
        keys.track("totem.", ConfigMap.TRACK_ALL, (key, event, now, before) -> totemKeyChanged());
        keys.track("logging.", ConfigMap.TRACK_ALL, (key, event, now, before) -> loggingKeyChanged());
        for (final String prefix : CLIENT_SETTINGS) {
            keys.track(prefix, ConfigMap.TRACK_ALL, (key, event, now, before) -> fileMonitor.invalidate());
        }
        for (final String prefix : List.of("runtime.config.totem.", "quorum.", "nodelist.")) {
            keys.track(prefix, ConfigMap.TRACK_ALL, (key, event, now, before) -> publishSummary());
        }
        publishSummary();
    }

    private void publishSummary() {
        if (!changing) {
            final Map<Finding, String> findings = new HashMap<>(fileMonitor.findings());
            findings.put(Finding.REFUSED, refusal);
            findings.put(Finding.MOVING, addressChanges.links());
            if (deviceKeysAtStart != null) {
                findings.put(
                        Finding.DEVICE,
                        ConfigFileMonitor.summarise(
                                ConfigDifference.ofKeys(deviceKeysAtStart, deviceKeys()),
                                ConfigDifference::needsDeviceRestart));
            }
            summaries.accept(ConfigSummary.of(keys, totem().nodes(), findings));
        }
    }

    /** See {@link EngineControl#incompleteAddressChange}. The statistics hold the summaries of the other members. */
    String incompleteAddressChange(final StatisticsMap statistics) {
        for (final int member : ring.members()) {
            final ConfigValue summary = statistics.get(ConfigSummary.key(member));
            final String links = member == totem().localNode().nodeId()
                    ? transport.pendingAddressChanges(ring::isMember)
                    : ConfigSummary.parse(summary == null ? "" : summary.plain())
                            .finding(Finding.MOVING);
            if (!links.isEmpty()) {
                return "on node " + Integer.toUnsignedString(member) + ", " + links;
            }
        }
        return "";
    }

    /** See {@link EngineControl#onQuorumDeviceStart}. */
    void onQuorumDeviceStart() {
        deviceKeysAtStart = deviceKeys();
        publishSummary();
    }

    private ConfigMap deviceKeys() {
        final ConfigMap device = new ConfigMap();
        keys.list("quorum.device.").forEach(key -> device.put(key, keys.get(key)));
        return device;
    }

    /** Returns the effective configuration, with the keys that clients have changed since it was loaded. */
    private EffectiveConfig running() {
        final ConfigMap running = effective.keys().copy();
        for (final String prefix : CLIENT_SETTINGS) {
            running.list(prefix).forEach(running::delete);
            keys.list(prefix).forEach(key -> running.put(key, keys.get(key)));
        }
        return new EffectiveConfig(running, totem());
    }

    /** Returns the effective nodes, links and timers. */
    TotemSettings totem() {
        return effective.totem();
    }

    /** Creates the agents that keep the configuration current, with executors by name from {@code threads}. Call once. */
    List<Agent> agents(final Function<String, BlockingTaskExecutor> threads) {
        final List<Agent> agents = new ArrayList<>(List.of(addressChanges));
        configuration.source().path().ifPresent(path -> {
            final ConfigFileMonitor.Reader files =
                    new ConfigFileMonitor.Reader(path, process.resolver(), process.followsPeers());
            final BlockingTaskExecutor background = threads.apply("config-monitor");
            agents.add(new PeriodicAgent(ConfigFileMonitor.INTERVAL_NS, () -> {
                fileMonitor.poll(files, background, ring.members());
                checkReload();
            }));
        });
        if (process.followsPeers()) {
            agents.add(new PeerAddressMonitor(
                            this::totem, transport.knetLinks(), process.resolver(), reader, this::moveLink)
                    .agent());
        }
        return agents;
    }

    private void checkReload() {
        if (!waiting.isEmpty() && reloadChecks++ * ConfigFileMonitor.INTERVAL_NS > tokenTimeoutMs() * 1_000_000L) {
            refusal = "it has not finished, because the disk or a name server does not respond";
            publishSummary();
        }
    }

    private boolean moveLink(final KnetLink link, final InetAddress address) {
        if (!waiting.isEmpty()) {
            // The reload has copied the current addresses, and would undo the change.
            return false;
        }
        final TotemSettings moved = totem().withPeerAddress(link.nodeId(), link.link(), address);
        // Replace the link instead of migrating it: its old address must not stay valid.
        transport.reconfigure(totem().withPeerAddress(link.nodeId(), link.link(), null));
        transport.reconfigure(moved);
        effective = new EffectiveConfig(effective.keys(), moved, effective.logging());
        fileMonitor.invalidate();
        return true;
    }

    /** Returns {@code name=address} for the host names in the nodelist, separated by spaces. */
    ConfigValue resolvedNames() {
        return ConfigValue.ofString(StatisticsMap.join(totem().resolvedNames().entrySet().stream()
                .map(name -> name.getKey() + '=' + IpAddressFormatter.of(name.getValue()))));
    }

    int tokenTimeoutMs() {
        return totem().parameters().token();
    }

    /** Returns the fingerprint of the key that the engine sends with; see {@link SharedKey#fingerprint}. */
    ConfigValue keyFingerprint() {
        return activeCrypto().keyFingerprint();
    }

    /** Returns 1 if the engine has loaded another key, cipher or hash than it sends with, otherwise 0. */
    ConfigValue cryptoChangePending() {
        return activeCrypto().equals(loadedCrypto) ? NO : YES;
    }

    private CryptoId activeCrypto() {
        final KeyRotation keyRotation = transport.keyRotation();
        return keyRotation == null || keyRotation.isActivated() ? loadedCrypto : previousCrypto;
    }

    private void updateKeyFingerprint() {
        final CryptoSettings crypto = totem().knet().crypto();
        reader.execute(() -> {
            final ConfigValue fingerprint = ConfigValue.ofString(crypto.key().fingerprint());
            return () -> loadedCrypto = new CryptoId(crypto.cipher(), crypto.hash(), fingerprint);
        });
    }

    /** Reloads the file after any pending reloads. */
    void reload(final long nowNs, final Consumer<EngineControl.Reload> whenDone) {
        waiting.add(whenDone);
        if (waiting.size() == 1) {
            // Queued reloads do not defer the token again, or a hung disk could use up its timeout.
            final KeyRotation keyRotation = transport.keyRotation();
            if (keyRotation != null && !keyRotation.followsPredecessor()) {
                ring.deferToken(nowNs);
            }
            readFile();
        }
    }

    private void readFile() {
        reloadChecks = 0;
        final EffectiveConfig before = effective;
        final ReloadRules.Conditions atStart = conditions.get();
        reader.execute(() -> {
            int[] remaining = {};
            try {
                final ConfigFile file = configuration.source().read();
                MisspelledKey.logAll(file);
                remaining = ConfigReload.successors(file, before, process.resolver(), process.followsPeers(), atStart);
                final ConfigReload fresh =
                        ConfigReload.prepare(file, before, process.resolver(), process.followsPeers(), atStart);
                final KeyRotation keyRotation = transport.keyRotation();
                if (keyRotation != null) {
                    keyRotation.prepare(fresh.effective().totem().knet().crypto());
                }
                transport.prepare(fresh.effective().totem());
                process.lockCode();
                final long cryptoId = keyRotation == null
                        ? 0
                        : fresh.effective().totem().knet().crypto().id();
                final boolean canLog = canLog(fresh);
                return () -> {
                    if (atStart.dlmNode() == 0 && conditions.get().dlmNode() != 0) {
                        // DLM has started meanwhile, with the old addresses.
                        readFile();
                    } else {
                        commitReload(fresh, cryptoId, canLog);
                    }
                };
            } catch (final ConfigurationException e) {
                final int[] nodeIds = remaining;
                return () -> {
                    successors = nodeIds.length > 0 ? nodeIds : successors;
                    rejectReload(e.getMessage());
                };
            } catch (final RuntimeException | Error e) {
                // Always complete the reload, so that its caller is notified and queued reloads proceed.
                LOG.error("Internal error while reading the configuration", e);
                return () -> rejectReload(e.toString());
            }
        });
    }

    /** See {@link EngineControl#successors}. */
    int[] successors() {
        return successors;
    }

    /** Checks the log files. As in corosync, one that cannot be opened does not fail the rest of the reload. */
    private boolean canLog(final ConfigReload fresh) {
        try {
            process.validateLogging(fresh.effective().logging());
            return true;
        } catch (final ConfigurationException e) {
            LOG.error("Keeping the previous logging settings: {}", e.getMessage());
            return false;
        }
    }

    private void commitReload(final ConfigReload fresh, final long cryptoId, final boolean canLog) {
        previousCrypto = activeCrypto();
        final KeyRotation keyRotation = transport.keyRotation();
        final KeyRotation.LoadResult crypto = keyRotation == null
                ? KeyRotation.LoadResult.SAME
                : keyRotation.load(fresh.effective().totem().knet().crypto());
        if (crypto == KeyRotation.LoadResult.REFUSED) {
            rejectReload("the crypto settings cannot be used on this node");
            return;
        }
        // Nothing can fail beyond this point.
        beginChange();
        for (final String key : fresh.ignoredKeys()) {
            LOG.info(LogMarkers.NOTICE, "Modified entry '{}' in corosync.conf cannot be changed at run-time", key);
        }
        fresh.warnings().forEach(LOG::warn);
        keys.put(IN_PROGRESS, YES);
        fresh.commit(keys);
        fileMonitor.onReload(fresh.ignoredKeys());
        refusal = "";
        successors = new int[0];
        apply(canLog ? fresh.effective() : fresh.effective().with(effective.logging()));
        journal.onNodes(totem().nodes());
        journal.onReload(keys.getU64("totem.config_version", 0));
        endChange(CsError.OK, crypto == KeyRotation.LoadResult.LOADED ? cryptoId : 0);
    }

    private void rejectReload(final String reason) {
        beginChange();
        LOG.error("Unable to reload config file: {}", reason);
        keys.put(ERROR_MESSAGE, ConfigValue.ofString(reason));
        refusal = (successors.length > 0 ? REMOVED : "") + reason;
        journal.onReloadRefused(refusal);
        endChange(CsError.INVALID_PARAM, 0);
    }

    private void beginChange() {
        changing = true;
        keys.delete(ERROR_MESSAGE);
        keys.put(TOTEM_IN_PROGRESS, YES);
    }

    private void endChange(final CsError status, final long newCryptoId) {
        keys.put(STATUS, ConfigValue.ofI32(status.code()));
        keys.put(TOTEM_IN_PROGRESS, NO);
        keys.put(IN_PROGRESS, NO);
        changing = false;
        publishSummary();
        final Consumer<EngineControl.Reload> whenDone = waiting.remove();
        if (waiting.isEmpty()) {
            ring.resumeToken();
        } else {
            readFile();
        }
        // Last, because it may request the next reload.
        whenDone.accept(new EngineControl.Reload(status, newCryptoId));
    }

    private void totemKeyChanged() {
        if (changing) {
            return;
        }
        final TotemTunables tunables = TotemTunables.of(keys, totem().nodesOnFirstLink());
        try {
            tunables.check((key, problem) -> new ConfigurationException(key + ": " + problem));
            tunables.publish(keys);
            apply(effective.with(tunables));
        } catch (final ConfigurationException e) {
            logInvalidChange(e.getMessage());
        }
    }

    private void loggingKeyChanged() {
        if (changing) {
            return;
        }
        try {
            // Queue at most one validation, of the latest values: clients may change keys faster than the disk
            // responds.
            if (pendingLogging.getAndSet(effective.with(LoggingConfigReader.read(configuration.file()))) == null) {
                reader.execute(this::validatePendingLogging);
            }
        } catch (final ConfigurationException e) {
            logInvalidChange(e.getMessage());
        }
    }

    private Runnable validatePendingLogging() {
        final EffectiveConfig requested = pendingLogging.getAndSet(null);
        try {
            process.validateLogging(requested.logging());
            return () -> {
                // Skip if a reload has happened since. Changes are applied in order, so the latest wins.
                if (requested.isFromSameLoad(effective)) {
                    apply(effective.with(requested.logging()));
                }
            };
        } catch (final ConfigurationException e) {
            return () -> logInvalidChange(e.getMessage());
        }
    }

    private void logInvalidChange(final String error) {
        if (errorLogLimiter.permits(System.nanoTime())) {
            LOG.error(
                    "Ignoring invalid configuration change: {} ({} similar messages suppressed)",
                    error,
                    errorLogLimiter.takeSuppressed());
        }
    }

    /**
     * Makes validated settings effective. The ring, the transport and the logging system keep their own copies and are
     * updated here, in order. All other components query the effective configuration.
     */
    private void apply(final EffectiveConfig now) {
        final EffectiveConfig old = effective;
        effective = now;
        if (now.logging() != old.logging()) {
            process.applyLogging(now.logging());
        }
        if (now.totem() != old.totem()) {
            ring.updateParameters(now.totem().parameters());
            if (now.isFromSameLoad(old)) {
                transport.tune(now.totem());
            } else {
                transport.reconfigure(now.totem());
            }
        }
        if (now.totem().key() != old.totem().key()) {
            // Until the rotation completes, the transport uses its own copy of the old key.
            old.totem().key().erase();
            updateKeyFingerprint();
        }
    }
}
