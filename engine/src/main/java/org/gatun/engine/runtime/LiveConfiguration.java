package org.gatun.engine.runtime;

import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.gatun.engine.config.ConfigMap;
import org.gatun.engine.config.ConfigReload;
import org.gatun.engine.config.ConfigurationException;
import org.gatun.engine.config.CryptoSettings;
import org.gatun.engine.config.HostNames;
import org.gatun.engine.config.KnetSettings;
import org.gatun.engine.config.LogMarkers;
import org.gatun.engine.config.LoggingReader;
import org.gatun.engine.config.RepeatLimit;
import org.gatun.engine.config.SettingsInForce;
import org.gatun.engine.config.TotemSettings;
import org.gatun.engine.config.TotemTunables;
import org.gatun.engine.config.Value;
import org.gatun.engine.service.Background;
import org.gatun.engine.service.EngineControl;
import org.gatun.engine.totem.srp.SingleRing;
import org.gatun.engine.transport.RingTransport;
import org.gatun.engine.transport.Sealing;
import org.gatun.ipc.message.CsError;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has the settings in force, and changes them while the engine runs: the file is read again, or a client sets a key of
 * the sections {@code totem} or {@code logging}. All is checked before {@link #apply} puts any of it in force; what
 * cannot change at run time keeps its value, with a line in the log. On the services' thread, but for what may wait for
 * a disk or a name server.
 */
final class LiveConfiguration {
    private static final Logger LOG = LoggerFactory.getLogger("CFG");
    private static final String TOTEM_IN_PROGRESS = "config.totemconfig_reload_in_progress";
    private static final String IN_PROGRESS = "config.reload_in_progress";
    private static final String STATUS = "config.reload_status";
    private static final int REFUSALS = 10;
    private static final long REFUSALS_NS = 10_000_000_000L;
    private static final Value YES = Value.ofU8(1);
    private static final Value NO = Value.ofU8(0);

    private final EngineConfiguration configuration;
    private final EngineProcess process;
    private final ConfigMap keys;
    private final SingleRing ring;
    private final RingTransport transport;
    private final Executor ringThread;
    private final Background reader;
    /** Who waits for a reload, the one under way first. */
    private final ArrayDeque<Consumer<EngineControl.Reload>> waiting = new ArrayDeque<>();
    private final RepeatLimit refusals = new RepeatLimit(REFUSALS, REFUSALS_NS);
    private SettingsInForce inForce;
    private Value keyFingerprint = Value.ofString("");
    private boolean changing;
    /** What a client's last change of a key asks for, until somebody looks whether the log could be so. */
    private final AtomicReference<SettingsInForce> wantedLog = new AtomicReference<>();

    /**
     * @param ringThread runs what concerns ring and transport, and has done so when {@code execute} returns
     * @param reader     reads files and resolves names
     */
    LiveConfiguration(final EngineConfiguration configuration, final EngineProcess process,
        final SingleRing ring, final RingTransport transport, final Executor ringThread, final Background reader) {
        this.configuration = configuration;
        this.process = process;
        this.keys = configuration.keys();
        this.ring = ring;
        this.transport = transport;
        this.ringThread = ringThread;
        this.reader = reader;
        this.inForce = new SettingsInForce(keys.copy(), configuration.totem());
        final int changes = ConfigMap.TRACK_ADD | ConfigMap.TRACK_MODIFY
            | ConfigMap.TRACK_DELETE | ConfigMap.TRACK_PREFIX;
        identifyKey();
        keys.track("totem.", changes, (key, event, now, before) -> totemKeyChanged());
        keys.track("logging.", changes, (key, event, now, before) -> loggingKeyChanged());
    }

    /** The nodes, links and timers in force. */
    TotemSettings totem() {
        return inForce.totem();
    }

    /** The token timeout in force. */
    int tokenTimeoutMs() {
        return totem().parameters().token();
    }

    /** Tells which key the engine has, see {@link CryptoSettings#fingerprint}. */
    Value keyFingerprint() {
        return keyFingerprint;
    }

    private void identifyKey() {
        final KnetSettings knet = totem().knet();
        if (knet != null) {
            reader.execute(() -> {
                final Value fingerprint = Value.ofString(knet.crypto().fingerprint());
                return () -> keyFingerprint = fingerprint;
            });
        }
    }

    /** Reads the file again, behind the reloads that were asked for before. */
    void reload(final Consumer<EngineControl.Reload> whenDone) {
        waiting.add(whenDone);
        if (waiting.size() == 1) {
            readFile();
        }
    }

    private void readFile() {
        final SettingsInForce before = inForce;
        reader.execute(() -> {
            try {
                final ConfigReload fresh =
                    ConfigReload.prepare(configuration.source().read(), before, HostNames.ofSystem());
                final Sealing sealing = transport.sealing();
                if (sealing != null) {
                    sealing.prepare(fresh.inForce().totem().knet().crypto());
                }
                // A log file that cannot be opened costs this node its lines, which the log tells, and no node the rest
                // of the reload.
                return () -> end(() -> use(fresh));
            } catch (final ConfigurationException e) {
                return () -> end(() -> {
                    throw e;
                });
            } catch (final RuntimeException | Error e) {
                // Whoever waits must hear of it, and those behind have their turn.
                LOG.error("Internal error while reading the configuration", e);
                return () -> end(() -> {
                    throw new ConfigurationException(ConfigurationException.EXIT_CONFIGURATION, e.toString());
                });
            }
        });
    }

    /** What a reload comes to; whether the ring's crypto settings are new. */
    private interface Change {
        boolean make() throws ConfigurationException;
    }

    private void end(final Change change) {
        changing = true;
        keys.put(TOTEM_IN_PROGRESS, YES);
        EngineControl.Reload result;
        try {
            result = new EngineControl.Reload(CsError.OK, change.make());
        } catch (final ConfigurationException e) {
            LOG.error("Unable to reload config file: {}", e.getMessage());
            result = new EngineControl.Reload(CsError.INVALID_PARAM, false);
        }
        keys.put(STATUS, Value.ofI32(result.error().code()));
        keys.put(TOTEM_IN_PROGRESS, NO);
        keys.put(IN_PROGRESS, NO);
        changing = false;
        waiting.remove().accept(result);
        if (!waiting.isEmpty()) {
            readFile();
        }
    }

    private boolean use(final ConfigReload fresh) throws ConfigurationException {
        final Sealing.Load[] crypto = {Sealing.Load.SAME};
        ringThread.execute(() -> {
            final Sealing sealing = transport.sealing();
            if (sealing != null) {
                crypto[0] = sealing.load(fresh.inForce().totem().knet().crypto());
            }
        });
        if (crypto[0] == Sealing.Load.REFUSED) {
            throw new ConfigurationException(ConfigurationException.EXIT_CONFIGURATION,
                "the crypto settings cannot be used on this node");
        }
        // From here on nothing can fail.
        for (final String key : fresh.ignoredKeys()) {
            LOG.info(LogMarkers.NOTICE, "Modified entry '{}' in corosync.conf cannot be changed at run-time", key);
        }
        fresh.warnings().forEach(LOG::warn);
        keys.put(IN_PROGRESS, YES);
        fresh.commit(keys);
        apply(fresh.inForce());
        return crypto[0] == Sealing.Load.LOADED;
    }

    private void totemKeyChanged() {
        if (changing) {
            return;
        }
        final TotemTunables tunables = TotemTunables.of(keys, totem().nodesOnFirstLink());
        final String refusal = tunables.refusal();
        if (refusal != null) {
            complain(refusal);
            return;
        }
        tunables.publish(keys);
        apply(inForce.with(tunables));
    }

    private void loggingKeyChanged() {
        if (changing) {
            return;
        }
        try {
            // One check waits at most, for the newest values: clients may change them faster than a disk answers.
            if (wantedLog.getAndSet(inForce.with(LoggingReader.read(configuration.file()))) == null) {
                reader.execute(this::checkLog);
            }
        } catch (final ConfigurationException e) {
            complain(e.getMessage());
        }
    }

    private Runnable checkLog() {
        final SettingsInForce wanted = wantedLog.getAndSet(null);
        try {
            process.checkLog(wanted.logging());
            return () -> {
                // Unless a reload has come meanwhile. Of several changes the last comes last.
                if (wanted.isOfSameFile(inForce)) {
                    apply(inForce.with(wanted.logging()));
                }
            };
        } catch (final ConfigurationException e) {
            return () -> complain(e.getMessage());
        }
    }

    private void complain(final String refusal) {
        if (refusals.permits(System.nanoTime())) {
            LOG.error("Ignoring invalid configuration change: {} ({} similar messages suppressed)", refusal,
                refusals.takeSuppressed());
        }
    }

    /**
     * Puts checked settings in force. All that is to be done then stands here, in order. Ring and transport, whose
     * thread may be another, keep what they are given, as the log does; everybody else asks for what is in force.
     */
    private void apply(final SettingsInForce now) {
        final SettingsInForce old = inForce;
        inForce = now;
        if (now.logging() != old.logging()) {
            process.useLog(now.logging());
        }
        if (now.totem() != old.totem()) {
            ringThread.execute(() -> {
                ring.updateParameters(now.totem().parameters());
                if (now.isOfSameFile(old)) {
                    transport.tune(now.totem());
                } else {
                    transport.reconfigure(now.totem());
                }
            });
        }
        if (!now.isOfSameFile(old)) {
            identifyKey();
        }
    }
}
