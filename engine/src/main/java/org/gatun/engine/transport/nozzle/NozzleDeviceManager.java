package org.gatun.engine.transport.nozzle;

import org.gatun.engine.config.model.NozzleSettings;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.worker.WorkerThread;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.LinuxException;
import org.gatun.natives.nozzle.NozzleDevice;
import org.slf4j.Logger;

/**
 * Manages the TAP device of the {@code nozzle} section, whose Ethernet frames travel over the knet links on a separate
 * channel. Errors are logged, and the ring continues without the device.
 *
 * <p>The device's up and down scripts may block indefinitely, so all work runs in order on a dedicated thread. All
 * methods except {@link #close} return immediately.
 */
public final class NozzleDeviceManager {
    private static final Logger LOG = Loggers.get("TOTEM");

    private final WorkerThread thread = new WorkerThread("nozzle");
    private final NozzleCarrier carrier;
    private final int nodeId;
    /** Whether a device has ever been configured. Confined to the calling thread. */
    private boolean everConfigured;

    private NozzleSettings current;
    private NozzleDevice device;
    private int fd = -1;

    public NozzleDeviceManager(final NozzleCarrier carrier, final int nodeId) {
        this.carrier = carrier;
        this.nodeId = nodeId;
    }

    /**
     * Creates, updates or removes the device. Unchanged settings have no effect.
     *
     * @param requested the settings, or {@code null} for no device
     */
    public void apply(final NozzleSettings requested) {
        if (requested != null || everConfigured) {
            everConfigured = true;
            execute(() -> applySettings(requested));
        }
    }

    private void execute(final Runnable work) {
        try {
            thread.executeDetached(work);
        } catch (final OutOfMemoryError e) {
            LOG.error("Cannot start the thread that configures the nozzle device: {}", e.getMessage());
        }
    }

    private void applySettings(final NozzleSettings requested) {
        if (requested == null) {
            remove();
            current = null;
        } else if (requested.ipAddress() == null) {
            logFailure("nozzle.ipaddr is not set");
        } else if (requested.ipPrefix() == null) {
            logFailure("nozzle.ipprefix is not set");
        } else if (!requested.equals(current)) {
            replace(requested);
        }
    }

    /** Detaches the device from the carrier after an I/O error on its file descriptor. */
    public void descriptorFailed(final int failed) {
        execute(() -> {
            // The descriptor number may have been reused by now.
            if (failed == fd) {
                detach();
            }
        });
    }

    /**
     * Closes the device at shutdown without running its scripts. Waits up to two seconds for a script that is already
     * running.
     */
    public void close() {
        if (everConfigured) {
            execute(this::closeDevice);
        }
        thread.shutdownAndAwait();
    }

    private void closeDevice() {
        if (device != null) {
            detach();
            device.close();
            device = null;
        }
    }

    private void replace(final NozzleSettings requested) {
        final String mac;
        try {
            mac = NozzleAddress.mac(requested, nodeId);
        } catch (final IllegalArgumentException e) {
            logFailure(e.getMessage());
            return;
        }
        remove();
        current = requested;
        try {
            device = NozzleDevice.open(requested.name(), requested.scripts().toString());
        } catch (final LinuxException e) {
            LOG.error("Cannot create nozzle device {}: {}", requested.name(), Errno.strerror(e.errno()));
            return;
        } catch (final LinkageError e) {
            LOG.error("Cannot create nozzle device {}: {}", requested.name(), e.getMessage());
            return;
        }
        if (!setAddresses(mac) || !start()) {
            closeDevice();
        }
    }

    private boolean setAddresses(final String mac) {
        if (failed(device.setMac(mac), "Cannot give the nozzle device the MAC address " + mac)) {
            return false;
        }
        final NozzleAddress address;
        try {
            address = NozzleAddress.of(current, nodeId);
        } catch (final IllegalArgumentException e) {
            logFailure(e.getMessage());
            return false;
        }
        LOG.info(
                "Configuring nozzle device {}: address={}/{}, mac={}, scripts={}",
                device.name(),
                address.ip(),
                address.prefix(),
                mac,
                current.scripts());
        return !failed(
                device.addAddress(address.ip(), Integer.toString(address.prefix())),
                "Cannot give the nozzle device the IP address " + address.ip() + '/' + address.prefix());
    }

    private boolean start() {
        fd = device.fd();
        if (failed(carrier.attach(fd), "Cannot attach the nozzle device to the links")) {
            fd = -1;
            return false;
        }
        runScript(NozzleDevice.PRE_UP, "pre-up");
        if (failed(device.setUp(), "Cannot bring the nozzle device up")) {
            return false;
        }
        runScript(NozzleDevice.UP, "up");
        return true;
    }

    private void remove() {
        if (device != null) {
            detach();
            runScript(NozzleDevice.DOWN, "down");
            failed(device.setDown(), "Cannot take the nozzle device down");
            runScript(NozzleDevice.POST_DOWN, "post-down");
            device.close();
            device = null;
            LOG.info("Removed nozzle device");
        }
    }

    private void detach() {
        if (fd >= 0) {
            failed(carrier.detach(fd), "Cannot detach the nozzle device from the links");
            fd = -1;
        }
    }

    private void runScript(final int action, final String name) {
        final NozzleDevice.ScriptResult script = device.runScript(action);
        if (script.result() == NozzleDevice.SCRIPT_FAILED) {
            LOG.info("The {} script of the nozzle device failed", name);
            script.output().stream().flatMap(String::lines).forEach(line -> LOG.info("{}", line));
        } else if (script.result() != 0 && script.result() != -LinuxAbi.ENOENT) {
            LOG.info("Cannot run the {} script of the nozzle device: {}", name, Errno.strerror(-script.result()));
        }
    }

    private static boolean failed(final int result, final String what) {
        if (result < 0) {
            logFailure(what + ": " + Errno.strerror(-result));
        }
        return result < 0;
    }

    private static void logFailure(final String reason) {
        LOG.atError()
                .addKeyValue("id", "nozzle-failed")
                .addKeyValue("reason", reason)
                .log("{}", reason);
    }
}
