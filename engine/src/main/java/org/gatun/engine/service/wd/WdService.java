package org.gatun.engine.service.wd;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.cmap.ConfigValueType;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.service.Service;
import org.gatun.engine.service.ServiceContext;
import org.slf4j.Logger;

/**
 * The watchdog service (id 7): keeps the watchdog device alive while the supervised resources are healthy. A resource's
 * {@code recovery} key selects the action on failure: {@code watchdog} and {@code quit} stop the keep-alives,
 * {@code reboot} reboots immediately, {@code shutdown} powers off immediately, and any other value does nothing.
 * Confined to the ring thread.
 */
public final class WdService extends Service {
    /** The id of the watchdog service, as in C corosync. */
    public static final int ID = 7;

    private static final Logger LOGGER = Loggers.get("WD");
    private static final String DEVICE = "resources.watchdog_device";
    private static final String TIMEOUT = "resources.watchdog_timeout";
    private static final int TIMEOUT_DEFAULT_S = 6;
    private static final int TIMEOUT_MIN_S = 2;
    private static final int TIMEOUT_MAX_S = 120;
    private static final Pattern RESOURCE = Pattern.compile("(resources\\.[^.]+\\.([^.]+)\\.)([^.]+)");

    private final WatchdogHardware hardware;
    private ServiceContext context;
    private WatchdogKeepAlive tickler;

    /** Creates a service that controls the real host. */
    public WdService() {
        this(new LinuxWatchdogHardware());
    }

    WdService(final WatchdogHardware hardware) {
        super(ID, "wd", "corosync watchdog service", null);
        this.hardware = hardware;
    }

    @Override
    public void start(final ServiceContext serviceContext) {
        context = serviceContext;
        tickler = new WatchdogKeepAlive(context.timers(), TIMEOUT_DEFAULT_S);
        initTimeout();
        openDevice();
        findResources();
    }

    @Override
    public void stop() {
        tickler.stop();
    }

    private void initTimeout() {
        final ConfigValue value = timeout();
        if (isValidTimeout(value)) {
            tickler.useTimeout((int) value.asLong());
        } else {
            if (value != null) {
                LOGGER.warn("Ignoring watchdog_timeout: it must be {} to {} seconds", TIMEOUT_MIN_S, TIMEOUT_MAX_S);
                LOGGER.info("use default value {} seconds.", TIMEOUT_DEFAULT_S);
            }
            tickler.useTimeout(TIMEOUT_DEFAULT_S);
            context.config().put(TIMEOUT, ConfigValue.ofU32(tickler.timeoutS()));
        }
        context.config().track(TIMEOUT, ConfigMap.TRACK_MODIFY, (key, event, newValue, oldValue) -> timeoutChanged());
    }

    /** Returns the configured timeout, or {@code null} if the key is missing or not a u32. */
    private ConfigValue timeout() {
        final ConfigValue value = context.config().get(TIMEOUT);
        return value != null && value.type() == ConfigValueType.U32 ? value : null;
    }

    private static boolean isValidTimeout(final ConfigValue value) {
        return value != null && value.asLong() >= TIMEOUT_MIN_S && value.asLong() <= TIMEOUT_MAX_S;
    }

    private void timeoutChanged() {
        final ConfigValue value = timeout();
        if (isValidTimeout(value)) {
            tickler.useTimeout((int) value.asLong());
        } else {
            LOGGER.warn("Ignoring watchdog_timeout: it must be {} to {} seconds", TIMEOUT_MIN_S, TIMEOUT_MAX_S);
            context.config().put(TIMEOUT, ConfigValue.ofU32(tickler.timeoutS()));
        }
    }

    private void openDevice() {
        final String path = context.config().getString(DEVICE);
        if (path == null) {
            LOGGER.warn("Watchdog not enabled by configuration");
        } else if (path.isEmpty() || path.equals("off")) {
            LOGGER.warn("Watchdog disabled by configuration");
        } else if (!hardware.isWritable(path)) {
            LOGGER.warn("No watchdog {}: the device is missing or not writable. Is its driver loaded?", path);
        } else {
            final WatchdogHardware.Device device = hardware.open(path);
            if (device == null) {
                LOGGER.warn("Cannot open the watchdog {}. Does another program use it?", path);
                return;
            }
            final String identity = device.identity();
            LOGGER.info("Sending keep-alives to the watchdog {}", path);
            LOGGER.debug("{}", identity);
            tickler.attach(device);
        }
    }

    private void findResources() {
        int found = 0;
        for (final String key : context.config().list("resources.")) {
            if (watch(key)) {
                found++;
            }
        }
        for (final String prefix : new String[] {"resources.process.", "resources.system."}) {
            context.config()
                    .track(
                            prefix,
                            ConfigMap.TRACK_ADD | ConfigMap.TRACK_PREFIX,
                            (key, event, newValue, oldValue) -> watch(key));
        }
        if (found == 0) {
            LOGGER.info("no resources configured.");
        }
    }

    /**
     * Starts supervising a resource if the key is its {@code state} key.
     *
     * @return false if it is another key or required keys are missing
     */
    private boolean watch(final String key) {
        final Matcher matcher = RESOURCE.matcher(key);
        return matcher.lookingAt()
                && matcher.group(3).equals("state")
                && new WatchedResource(context, matcher.group(1), matcher.group(2), this::recover).start();
    }

    private void recover(final String recovery) {
        switch (recovery) {
            case "watchdog", "quit" -> tickler.allowExpiry();
            case "reboot" -> context.control().logs().flushLogs(hardware::reboot);
            case "shutdown" -> context.control().logs().flushLogs(hardware::powerOff);
            default -> {}
        }
    }
}
