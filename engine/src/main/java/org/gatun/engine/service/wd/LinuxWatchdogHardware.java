package org.gatun.engine.service.wd;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import org.gatun.engine.log.Loggers;
import org.gatun.ipc.message.Marshal;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.FileSyscalls;
import org.gatun.natives.linux.HostSyscalls;
import org.slf4j.Logger;

/** Accesses the real host's watchdog device and reboot system call. */
final class LinuxWatchdogHardware implements WatchdogHardware {
    private static final Logger LOGGER = Loggers.get("WD");

    @Override
    public boolean isWritable(final String path) {
        try {
            return java.nio.file.Files.isWritable(Path.of(path));
        } catch (final InvalidPathException e) {
            return false;
        }
    }

    @Override
    public Device open(final String path) {
        final int fd = FileSyscalls.open(path, LinuxAbi.O_WRONLY | LinuxAbi.O_CLOEXEC, 0);
        return fd < 0 ? null : new FileDevice(fd);
    }

    @Override
    public void reboot() {
        callReboot("restart", LinuxAbi.RB_AUTOBOOT);
    }

    @Override
    public void powerOff() {
        callReboot("power off", LinuxAbi.RB_POWER_OFF);
    }

    private static void callReboot(final String action, final int command) {
        LOGGER.error("Could not {} the machine: {}", action, Errno.describe("reboot", HostSyscalls.reboot(command)));
    }

    /**
     * A watchdog device file that stays open for the life of the process, because closing it without the magic
     * character resets the host.
     */
    private static final class FileDevice implements Device {
        private final int fd;
        private final MemorySegment argument = Arena.global().allocate(LinuxAbi.SIZEOF_WATCHDOG_INFO, 4);

        private FileDevice(final int fd) {
            this.fd = fd;
        }

        @Override
        public String identity() {
            return querySupport()
                    ? Marshal.getText(argument, LinuxAbi.WATCHDOG_INFO_IDENTITY, LinuxAbi.SIZEOF_IDENTITY)
                    : "";
        }

        @Override
        public boolean supportsSetTimeout() {
            return querySupport()
                    && (argument.get(ValueLayout.JAVA_INT, LinuxAbi.WATCHDOG_INFO_OPTIONS) & LinuxAbi.WDIOF_SETTIMEOUT)
                            != 0;
        }

        @Override
        public int timeout(final int otherwise) {
            return FileSyscalls.ioctl(fd, LinuxAbi.WDIOC_GETTIMEOUT, argument) < 0
                    ? otherwise
                    : argument.get(ValueLayout.JAVA_INT, 0);
        }

        @Override
        public void setTimeout(final int seconds) {
            ioctlSet(LinuxAbi.WDIOC_SETTIMEOUT, seconds);
        }

        @Override
        public void enable() {
            ioctlSet(LinuxAbi.WDIOC_SETOPTIONS, LinuxAbi.WDIOS_ENABLECARD);
        }

        @Override
        public void keepAlive() {
            ioctlSet(LinuxAbi.WDIOC_KEEPALIVE, 1);
        }

        @Override
        public int magicClose() {
            argument.set(ValueLayout.JAVA_BYTE, 0, (byte) 'V');
            return (int) FileSyscalls.write(fd, argument, 0, 1);
        }

        private boolean querySupport() {
            return FileSyscalls.ioctl(fd, LinuxAbi.WDIOC_GETSUPPORT, argument) >= 0;
        }

        private void ioctlSet(final long request, final int value) {
            argument.set(ValueLayout.JAVA_INT, 0, value);
            FileSyscalls.ioctl(fd, request, argument);
        }
    }
}
