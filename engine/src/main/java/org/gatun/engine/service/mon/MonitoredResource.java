package org.gatun.engine.service.mon;

import java.util.OptionalDouble;
import java.util.OptionalLong;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.cmap.ConfigValueType;
import org.gatun.engine.config.parser.LenientNumberParser;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.service.ResourceState;
import org.gatun.engine.service.ResourceState.Event;
import org.gatun.engine.service.ResourceState.State;
import org.gatun.engine.service.ServiceContext;
import org.gatun.engine.service.ServiceTimers;
import org.slf4j.Logger;

/**
 * Polls one resource once its {@code max} key holds a number. The resource fails on the first measurement above that
 * limit and stays failed until one of its keys changes.
 * <table><caption>Keys under {@code resources.system.NAME.}</caption> <tr><td>{@code max}</td><td>string, set by the
 * user: the limit</td></tr> <tr><td>{@code poll_period}</td><td>ms, 500..120000, honoured only as a string; created as
 * u64 3000</td></tr> <tr><td>{@code current}</td><td>the last measurement</td></tr>
 * <tr><td>{@code last_updated}</td><td>u64, ns of CLOCK_MONOTONIC, 0 before the first measurement</td></tr>
 * <tr><td>{@code state}</td><td>string: {@code stopped}, {@code running}, {@code failed}</td></tr> </table>
 *
 * <p>Key changes are handled exactly as in corosync. For example, a deleted limit stays in effect. Confined to the
 * ring thread.
 */
final class MonitoredResource {
    private static final Logger LOGGER = Loggers.get("MON");
    private static final long PERIOD_DEFAULT_MS = 3000;
    private static final long NANOS_PER_MS = 1_000_000;

    private final ResourceGauge gauge;
    private final ConfigMap config;
    private final ServiceTimers timers;
    private final String path;
    private final ServiceTimers.Timer poll;
    private final ResourceState state;
    private long periodMs = PERIOD_DEFAULT_MS;
    private double limit = Integer.MAX_VALUE;

    MonitoredResource(final ResourceGauge gauge, final ServiceContext context) {
        this.gauge = gauge;
        this.config = context.config();
        this.timers = context.timers();
        this.path = "resources.system." + gauge.name() + '.';
        this.poll = timers.create(this::measure);
        this.state = new ResourceState(LOGGER, gauge.name());
    }

    /** Creates the resource's cmap keys and starts monitoring. */
    void start() {
        config.put(path + "current", gauge.initial());
        config.put(path + "last_updated", ConfigValue.ofU64(0));
        config.put(path + "state", ConfigValue.ofString(State.STOPPED.label()));
        final String period = config.getString(path + "poll_period");
        final OptionalLong number = period == null ? OptionalLong.empty() : LenientNumberParser.integer(period);
        if (number.isEmpty()) {
            config.put(path + "poll_period", ConfigValue.ofU64(periodMs));
        } else if (state.isValidPeriod(number.getAsLong())) {
            periodMs = number.getAsLong();
        }
        keysChanged(config.getString(path + "poll_period"), config.getString(path + "max"));
        config.track(path, ConfigMap.TRACK_ALL, this::onChange);
    }

    private void onChange(final String key, final int event, final ConfigValue newValue, final ConfigValue oldValue) {
        final String name = key.substring(key.lastIndexOf('.') + 1);
        final String period = config.getString(path + "poll_period");
        final String max = config.getString(path + "max");
        if (event == ConfigMap.TRACK_DELETE) {
            LOGGER.warn("resource \"{}\" deleted from cmap!", gauge.name());
            // C corosync reports a deletion while the key still exists, so use the deleted key's old value.
            keysChanged(
                    name.equals("poll_period") ? text(oldValue) : period, name.equals("max") ? text(oldValue) : max);
        } else if (event == ConfigMap.TRACK_MODIFY && (name.equals("max") || name.equals("poll_period"))) {
            keysChanged(period, max);
        }
    }

    private static String text(final ConfigValue value) {
        return value.type() == ConfigValueType.STR ? value.asString() : null;
    }

    private void keysChanged(final String period, final String max) {
        if (period != null) {
            usePeriod(period);
        }
        poll.cancel();
        if (max == null) {
            return;
        }
        final OptionalDouble number = gauge.limit(max);
        limit = number.orElse(Integer.MAX_VALUE);
        enter(number.isPresent() ? State.RUNNING : State.STOPPED, Event.CONFIG_CHANGED);
        if (number.isPresent()) {
            // Measure immediately, because the period may have become shorter.
            measure();
        }
    }

    private void usePeriod(final String text) {
        final OptionalLong number = LenientNumberParser.integer(text);
        if (number.isEmpty()) {
            LOGGER.warn("Ignoring the poll_period {} of resource {}: it is not a number", text, gauge.name());
        } else if (state.isValidPeriod(number.getAsLong())) {
            LOGGER.debug("poll_period changing from:{} to {}.", periodMs, number.getAsLong());
            periodMs = number.getAsLong();
        }
    }

    private void measure() {
        final double measured = gauge.measure();
        if (measured > 0) {
            config.put(path + "current", gauge.current(measured));
            config.put(path + "last_updated", ConfigValue.ofU64(timers.nowNs()));
            if (measured > limit) {
                enter(State.FAILED, Event.FAILURE);
            }
        }
        poll.start(periodMs * NANOS_PER_MS);
    }

    private void enter(final State next, final Event cause) {
        if (state.enter(next, cause)) {
            config.put(path + "state", ConfigValue.ofString(next.label()));
        }
    }
}
