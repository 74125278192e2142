package org.gatun.engine.service.wd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.service.TestNode;
import org.gatun.engine.service.TestRing;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class WdServiceTest {
    private static final String DEVICE = "resources.watchdog_device";
    private static final String TIMEOUT = "resources.watchdog_timeout";
    private static final String PROCESS = "resources.process.17.";
    private static final long MS = 1_000_000;

    private final FakeHardware hardware = new FakeHardware();
    private TestNode node;
    private long nowNs;

    /** Fake hardware that records calls. Its device either accepts a new timeout or keeps a fixed one. */
    private static final class FakeHardware implements WatchdogHardware, WatchdogHardware.Device {
        private final List<String> calls = new ArrayList<>();
        private boolean writable = true;
        private boolean timeoutSettable = true;
        private int timeout = 60;

        private List<String> take() {
            final List<String> taken = List.copyOf(calls);
            calls.clear();
            return taken;
        }

        @Override
        public boolean isWritable(final String path) {
            return writable;
        }

        @Override
        public Device open(final String path) {
            calls.add("open " + path);
            return this;
        }

        @Override
        public void reboot() {
            calls.add("reboot");
        }

        @Override
        public void powerOff() {
            calls.add("power off");
        }

        @Override
        public String identity() {
            calls.add("identity");
            return "dog";
        }

        @Override
        public boolean supportsSetTimeout() {
            calls.add("has timeout");
            return timeoutSettable;
        }

        @Override
        public int timeout(final int otherwise) {
            calls.add("timeout");
            return timeout;
        }

        @Override
        public void setTimeout(final int seconds) {
            calls.add("set timeout " + seconds);
            timeout = seconds;
        }

        @Override
        public void enable() {
            calls.add("enable");
        }

        @Override
        public void keepAlive() {
            calls.add("keep alive");
        }

        @Override
        public int magicClose() {
            calls.add("goodbye");
            return 1;
        }
    }

    private void start(final Runnable keys) {
        node = new TestNode(new TestRing(), 1);
        advance(1);
        keys.run();
        node.manager().load(new WdService(hardware));
    }

    private void set(final String key, final String text) {
        node.config().put(key, ConfigValue.ofString(text));
    }

    private void advance(final long ms) {
        nowNs += ms * MS;
        node.doWork(nowNs);
    }

    /** Registers a self-monitoring process, setting its keys in the same order as libsam. */
    private void makeProcess(final String recovery, final long periodMs) {
        set(PROCESS + "recovery", recovery);
        node.config().put(PROCESS + "poll_period", ConfigValue.ofU64(periodMs));
        update();
        set(PROCESS + "state", "running");
    }

    private void update() {
        node.config().put(PROCESS + "last_updated", ConfigValue.ofU64(nowNs));
    }

    @Test
    void shouldTickleTheDeviceTwiceInATimeout() {
        start(() -> set(DEVICE, "/dev/watchdog"));
        assertEquals(
                List.of(
                        "open /dev/watchdog",
                        "identity",
                        "timeout",
                        "has timeout",
                        "set timeout 6",
                        "timeout",
                        "enable"),
                hardware.take());
        assertEquals(ConfigValue.ofU32(6), node.config().get(TIMEOUT));
        advance(2999);
        assertEquals(List.of(), hardware.take());
        advance(1);
        advance(3000);
        assertEquals(List.of("keep alive", "keep alive"), hardware.take());
        node.manager().stop(() -> {});
        advance(3000);
        assertEquals(List.of("goodbye"), hardware.take());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "off"})
    void shouldRunWithoutDeviceWhenDisabled(final String devicePath) {
        start(() -> set(DEVICE, devicePath));
        advance(10_000);
        assertEquals(List.of(), hardware.take());
    }

    @Test
    void shouldRunWithoutDeviceWhenItIsMissing() {
        hardware.writable = false;
        start(() -> set(DEVICE, "/dev/none"));
        advance(10_000);
        assertEquals(List.of(), hardware.take());
    }

    @Test
    void shouldChangeTheTimeoutWithinItsRange() {
        start(() -> {
            set(DEVICE, "dog");
            node.config().put(TIMEOUT, ConfigValue.ofU32(121));
        });
        assertEquals(ConfigValue.ofU32(6), node.config().get(TIMEOUT));
        hardware.take();
        node.config().put(TIMEOUT, ConfigValue.ofU32(20));
        assertEquals(List.of("timeout", "has timeout", "set timeout 20", "timeout"), hardware.take());
        node.config().put(TIMEOUT, ConfigValue.ofU32(1));
        assertEquals(ConfigValue.ofU32(20), node.config().get(TIMEOUT));
        hardware.take();
        advance(9999);
        assertEquals(List.of(), hardware.take());
        advance(1);
        assertEquals(List.of("keep alive"), hardware.take());
    }

    @Test
    void shouldKeepPeriodWhenDeviceTimeoutIsFixed() {
        hardware.timeoutSettable = false;
        start(() -> set(DEVICE, "dog"));
        assertEquals(List.of("open dog", "identity", "timeout", "has timeout", "timeout", "enable"), hardware.take());
        advance(3000);
        assertEquals(List.of("keep alive"), hardware.take());
    }

    @ParameterizedTest
    @CsvSource({"watchdog,", "quit,", "reboot,reboot", "shutdown,power off", "none,"})
    void shouldRunRecoveryWhenProcessStopsUpdating(final String recovery, final String action) {
        start(() -> set(DEVICE, "dog"));
        makeProcess(recovery, 1000);
        for (int i = 0; i < 10; i++) {
            advance(1000);
            update();
        }
        hardware.take();
        advance(1400);
        assertEquals(List.of(), hardware.take());
        advance(1000);
        assertEquals(action == null ? List.of() : List.of("flush logs"), node.control());
        assertEquals(
                action == null ? List.of() : List.of(action),
                hardware.take().stream().filter(c -> !c.equals("keep alive")).toList());
        advance(20_000);
        advance(20_000);
        final boolean keepAlivesStopped = recovery.equals("watchdog") || recovery.equals("quit");
        assertEquals(keepAlivesStopped ? List.of() : List.of("keep alive", "keep alive"), hardware.take());
    }

    @Test
    void shouldRunRecoveryWhenProcessReportsFailure() {
        start(() -> {});
        makeProcess("shutdown", 1000);
        advance(100);
        set(PROCESS + "state", "failed");
        update();
        advance(1000);
        assertEquals(List.of("power off"), hardware.take());
        // A failed resource can recover.
        set(PROCESS + "state", "running");
        update();
        advance(900);
        update();
        advance(900);
        assertEquals(List.of(), hardware.take());
    }

    @Test
    void shouldIgnoreStoppedOrDeletedResource() {
        start(() -> {});
        makeProcess("reboot", 1000);
        set(PROCESS + "state", "stopped");
        advance(30_000);
        assertEquals(List.of(), hardware.take());
        set(PROCESS + "state", "running");
        node.config().delete(PROCESS + "state");
        advance(30_000);
        assertEquals(List.of(), hardware.take());
        set(PROCESS + "state", "running");
        advance(5999);
        assertEquals(List.of(), hardware.take());
        advance(1);
        assertEquals(List.of("reboot"), hardware.take());
    }

    @Test
    void shouldWaitForARecoveryAndForTheFirstUpdate() {
        start(() -> {
            set("resources.system.memory_used.state", "running");
            node.config().put("resources.system.memory_used.last_updated", ConfigValue.ofU64(0));
        });
        assertEquals(ConfigValue.ofU64(6000), node.config().get("resources.system.memory_used.poll_period"));
        advance(60_000);
        set("resources.system.memory_used.recovery", "shutdown");
        advance(60_000);
        assertEquals(List.of(), hardware.take());
        node.config().put("resources.system.memory_used.last_updated", ConfigValue.ofU64(1));
        advance(6000);
        assertEquals(List.of("power off"), hardware.take());
    }

    @Test
    void shouldGiveNewResourcesGracePeriod() {
        start(() -> {});
        makeProcess("shutdown", 4000);
        advance(7999);
        assertEquals(List.of(), hardware.take());
        advance(1);
        assertEquals(List.of("power off"), hardware.take());
    }

    @Test
    void shouldTolerateRegularFileAsDevice(@TempDir final Path directory) throws Exception {
        final Path file = java.nio.file.Files.writeString(directory.resolve("dog"), "");
        final WatchdogHardware machine = new LinuxWatchdogHardware();
        assertEquals(false, machine.isWritable(directory.resolve("none").toString()));
        assertNull(machine.open(directory.resolve("none").toString()));
        final WatchdogHardware.Device device = machine.open(file.toString());
        assertEquals("", device.identity());
        assertEquals(false, device.supportsSetTimeout());
        assertEquals(7, device.timeout(7));
        device.setTimeout(5);
        device.enable();
        device.keepAlive();
        assertEquals(1, device.magicClose());
        assertEquals("V", java.nio.file.Files.readString(file));
    }

    @Test
    void shouldFollowAShorterTimeoutThatTheDeviceKeeps() {
        hardware.timeoutSettable = false;
        hardware.timeout = 30;
        start(() -> {
            set(DEVICE, "dog");
            node.config().put(TIMEOUT, ConfigValue.ofU32(120));
        });
        hardware.take();
        advance(15_000);
        assertEquals(List.of("keep alive"), hardware.take());
    }
}
