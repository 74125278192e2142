package org.gatun.test.hosts;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.FileSyscalls;

/**
 * A TAP device: a virtual Ethernet interface backed by a file descriptor of this process. Each read returns one frame
 * that the kernel sent on the interface, and each write injects one received frame. Closing the descriptor removes the
 * device. Only {@link #write} is thread-safe.
 */
final class TapDevice {
    private static final long TUNSETIFF = LinuxAbi.TUNSETIFF;
    private static final short IFF_TAP = LinuxAbi.IFF_TAP;
    private static final short IFF_NO_PI = LinuxAbi.IFF_NO_PI;
    private static final int IFREQ_SIZE = LinuxAbi.SIZEOF_IFREQ;
    private static final int FLAGS_OFFSET = LinuxAbi.IFREQ_IFR_FLAGS;

    private final int descriptor;

    private TapDevice(final int descriptor) {
        this.descriptor = descriptor;
    }

    /** Creates the interface {@code name} (at most 15 characters) in this process's network namespace. */
    static TapDevice open(final String name) {
        final byte[] bytes = name.getBytes(StandardCharsets.US_ASCII);
        if (bytes.length >= FLAGS_OFFSET) {
            throw new IllegalArgumentException("interface name longer than 15: name=" + name);
        }
        final int fd = Errno.check(
                "open /dev/net/tun",
                FileSyscalls.open(
                        "/dev/net/tun", FileSyscalls.O_RDWR | FileSyscalls.O_NONBLOCK | FileSyscalls.O_CLOEXEC, 0));
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment request = arena.allocate(IFREQ_SIZE, 8);
            MemorySegment.copy(bytes, 0, request, ValueLayout.JAVA_BYTE, 0, bytes.length);
            request.set(ValueLayout.JAVA_SHORT, FLAGS_OFFSET, (short) (IFF_TAP | IFF_NO_PI));
            final int result = FileSyscalls.ioctl(fd, TUNSETIFF, request);
            if (result < 0) {
                FileSyscalls.close(fd);
                Errno.check("ioctl TUNSETIFF " + name, result);
            }
        }
        return new TapDevice(fd);
    }

    int descriptor() {
        return descriptor;
    }

    /**
     * Reads one frame into {@code buffer}.
     *
     * @return the frame length, or a negated errno (EAGAIN if no frame is available)
     */
    int read(final MemorySegment buffer) {
        return (int) FileSyscalls.read(descriptor, buffer, 0, buffer.byteSize());
    }

    /**
     * Injects one frame into the interface.
     *
     * @return false if the interface rejected it because it is down
     */
    boolean write(final MemorySegment buffer, final long length) {
        return FileSyscalls.write(descriptor, buffer, 0, length) == length;
    }

    void close() {
        FileSyscalls.close(descriptor);
    }
}
