package org.gatun.engine.service;

import java.util.ArrayList;
import java.util.List;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.cmap.KeyChangeListener;
import org.gatun.engine.config.cmap.KeySubscription;
import org.gatun.engine.service.stats.StatisticsMap;
import org.gatun.engine.totem.TotemGroupSender;

/**
 * Handles the {@code runtime.*} cmap keys that clients set to trigger a blackbox dump or force a gather. Not
 * thread-safe.
 */
final class RuntimeTriggerKeys implements AutoCloseable {
    private static final String DUMP_FLIGHT_DATA = "runtime.blackbox.dump_flight_data";
    private static final String DUMP_STATE = "runtime.blackbox.dump_state";
    private static final String FORCE_GATHER = "runtime.force_gather";
    /**
     * Read-only key: 1 if the current ring supports safe delivery, 0 if safe messages are only delivered in agreed
     * order.
     */
    private static final String SAFE_DELIVERY = "runtime.safe_delivery";

    private static final ConfigValue NO = ConfigValue.ofString("no");

    private final ConfigMap config;
    private final TotemGroupSender groups;
    private final List<KeySubscription> tracks = new ArrayList<>();

    RuntimeTriggerKeys(
            final ConfigMap config,
            final TotemGroupSender groups,
            final EngineControl control,
            final StatisticsMap statistics) {
        this.config = config;
        this.groups = groups;
        config.readOnlyKey(SAFE_DELIVERY);
        // Any change to these two keys triggers a dump. They are not reset afterwards.
        add(
                DUMP_FLIGHT_DATA,
                ConfigMap.TRACK_CHANGES,
                (key, event, newValue, oldValue) -> control.logs().dumpFlightData());
        add(
                DUMP_STATE,
                ConfigMap.TRACK_CHANGES,
                (key, event, newValue, oldValue) -> control.logs().dumpState(config, statistics));
        add(
                FORCE_GATHER,
                ConfigMap.TRACK_ADD | ConfigMap.TRACK_MODIFY,
                (key, event, newValue, oldValue) -> onForceGather(newValue));
    }

    private void add(final String key, final int events, final KeyChangeListener tracker) {
        config.put(key, NO);
        config.commandKey(key);
        tracks.add(config.track(key, events, tracker));
    }

    void publishSafeDelivery(final boolean safe) {
        config.put(SAFE_DELIVERY, ConfigValue.ofU8(safe ? 1 : 0));
    }

    @Override
    public void close() {
        tracks.forEach(KeySubscription::close);
    }

    private void onForceGather(final ConfigValue value) {
        if (!value.equals(NO)) {
            config.put(FORCE_GATHER, NO);
            groups.forceGather();
        }
    }
}
