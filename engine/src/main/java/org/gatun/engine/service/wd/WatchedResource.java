package org.gatun.engine.service.wd;

import java.util.function.Consumer;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.cmap.ConfigValueType;
import org.gatun.engine.config.cmap.KeySubscription;
import org.gatun.engine.log.LogMarkers;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.service.ResourceState;
import org.gatun.engine.service.ResourceState.Event;
import org.gatun.engine.service.ResourceState.State;
import org.gatun.engine.service.ServiceContext;
import org.gatun.engine.service.ServiceTimers;
import org.gatun.ipc.api.CsError;
import org.slf4j.Logger;

/**
 * Supervises a resource under {@code resources.TYPE.NAME.} for as long as its {@code state} key exists. The resource
 * fails if its owner reports failure in {@code state}, or is more than half a period late in updating
 * {@code last_updated}.
 *
 * <p>As in corosync, {@code poll_period} is read only when the resource is created. Confined to the ring thread.
 */
final class WatchedResource {
    private static final Logger LOGGER = Loggers.get("WD");
    private static final long PERIOD_DEFAULT_MS = 6000;
    private static final long NANOS_PER_MS = 1_000_000;

    private final ConfigMap config;
    private final ServiceTimers timers;
    private final String path;
    private final String name;
    private final Consumer<String> onFailure;
    private final ServiceTimers.Timer check;
    private final ResourceState state;
    private KeySubscription track;
    private long periodMs = PERIOD_DEFAULT_MS;
    private String recovery;

    /**
     * Creates a supervisor for one resource.
     *
     * @param path the resource's key prefix, including the trailing dot
     * @param onFailure called with the value of the {@code recovery} key when the resource fails
     */
    WatchedResource(
            final ServiceContext context, final String path, final String name, final Consumer<String> onFailure) {
        this.config = context.config();
        this.timers = context.timers();
        this.path = path;
        this.name = name;
        this.onFailure = onFailure;
        this.check = timers.create(this::check);
        this.state = new ResourceState(LOGGER, name);
    }

    /**
     * Starts supervising the resource.
     *
     * @return false if required keys are still missing
     */
    boolean start() {
        final ConfigValue period = config.get(path + "poll_period");
        if (period == null || period.type() != ConfigValueType.U64) {
            if (config.set(path + "poll_period", ConfigValue.ofU64(periodMs)) != CsError.OK) {
                LOGGER.warn("resource {} is not monitored: its name is too long to form the poll_period key.", name);
                return false;
            }
        } else if (state.isValidPeriod(period.asLong())) {
            periodMs = period.asLong();
        }
        track = config.track(
                path,
                ConfigMap.TRACK_ALL,
                (key, event, newValue, oldValue) -> onChange(key.substring(key.lastIndexOf('.') + 1), event));
        if (!hasKeys()) {
            return false;
        }
        // Give the resource's owner a grace period to start.
        check.start(Math.max(2 * periodMs, PERIOD_DEFAULT_MS) * NANOS_PER_MS);
        state.enter(State.RUNNING, Event.CONFIG_CHANGED);
        return true;
    }

    private boolean hasKeys() {
        recovery = config.getString(path + "recovery");
        if (recovery == null) {
            LOGGER.warn("resource {} missing a recovery key.", name);
            return false;
        }
        if (config.getString(path + "state") == null) {
            LOGGER.warn("resource {} missing a state key.", name);
            return false;
        }
        return true;
    }

    private void onChange(final String key, final int event) {
        if (event == ConfigMap.TRACK_DELETE) {
            if (key.equals("state")) {
                LOGGER.warn("resource \"{}\" deleted from cmap!", name);
                track.close();
                check.remove();
            }
        } else if (!key.equals("last_updated") && !key.equals("current")) {
            keysChanged();
        }
    }

    private void keysChanged() {
        if (!hasKeys()) {
            state.enter(State.STOPPED, Event.CONFIG_CHANGED);
            return;
        }
        check.cancel();
        if (config.getString(path + "state").equals(State.STOPPED.label())) {
            state.enter(State.STOPPED, Event.CONFIG_CHANGED);
        } else {
            check.start(periodMs * NANOS_PER_MS);
            state.enter(State.RUNNING, Event.CONFIG_CHANGED);
        }
    }

    private void check() {
        if (isHealthy()) {
            check.start(periodMs * NANOS_PER_MS);
        } else if (state.get() == State.RUNNING) {
            LOGGER.error(LogMarkers.CRIT, "{} resource \"{}\" failed!", recovery, name);
            onFailure.accept(recovery);
            state.enter(State.FAILED, Event.FAILURE);
        }
    }

    private boolean isHealthy() {
        final ConfigValue updated = config.get(path + "last_updated");
        final String stateName = config.getString(path + "state");
        if (updated == null
                || updated.type() != ConfigValueType.U64
                || stateName == null
                || stateName.equals("disabled")) {
            return false;
        }
        if (updated.asLong() == 0) {
            return true;
        }
        final long lateNs = timers.nowNs() - updated.asLong() - periodMs * NANOS_PER_MS * 3 / 2;
        if (lateNs > 0) {
            LOGGER.error("last_updated {} ms too late, period:{}.", lateNs / NANOS_PER_MS, periodMs);
            return false;
        }
        return !stateName.equals(State.FAILED.label());
    }
}
