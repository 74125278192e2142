package org.gatun.natives.linux;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.SocketFilter.ProgramBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SocketFilterTest {
    private final Arena arena = Arena.ofConfined();
    private final MemorySegment buffer = arena.allocate(16);
    private final MemorySegment pair = arena.allocate(ValueLayout.JAVA_INT, 2);

    @AfterEach
    void close() {
        arena.close();
    }

    private int open(final int type) {
        assertEquals(0, FixtureSyscalls.socketpair(LinuxAbi.AF_UNIX, type | LinuxAbi.SOCK_NONBLOCK, 0, pair));
        return pair.get(ValueLayout.JAVA_INT, 0);
    }

    private void send(final long bytes, final int length) {
        buffer.set(ValueLayout.JAVA_LONG, 0, Long.reverseBytes(bytes));
        assertEquals(length, Sockets.send(pair.get(ValueLayout.JAVA_INT, 4), buffer, 0, length, 0));
    }

    private long receive(final int fd) {
        return Sockets.recv(fd, buffer, 0, buffer.byteSize(), 0);
    }

    @ParameterizedTest
    @ValueSource(ints = {LinuxAbi.SOCK_SEQPACKET, LinuxAbi.SOCK_DGRAM})
    void shouldDropMessagesThatFilterRejects(final int type) {
        final int fd = open(type);
        assertEquals(
                0,
                SocketFilter.attach(
                        fd,
                        new ProgramBuilder()
                                .loadLength()
                                .when(
                                        LinuxAbi.BPF_JGE,
                                        6,
                                        new ProgramBuilder().loadHalf(1).dropIf(LinuxAbi.BPF_JEQ, 0xB2C3))
                                .accept()
                                .program()));
        send(0xA1B2C3D4E5F60718L, 8);
        assertEquals(-LinuxAbi.EAGAIN, receive(fd));
        send(0xA1B2C3D4E5F60718L, 5);
        assertEquals(5, receive(fd));
        send(0xA1B2C4D4E5F60718L, 8);
        assertEquals(8, receive(fd));
        assertEquals(0xA1B2C4D4E5F60718L, Long.reverseBytes(buffer.get(ValueLayout.JAVA_LONG, 0)));
        FileSyscalls.close(fd);
        FileSyscalls.close(pair.get(ValueLayout.JAVA_INT, 4));
    }

    @Test
    void shouldAcceptMessagesThatPassFilter() {
        final int fd = open(LinuxAbi.SOCK_DGRAM);
        final ProgramBuilder product = new ProgramBuilder()
                .loadByte(1)
                .require(LinuxAbi.BPF_JGE, 2)
                .copyToX()
                .loadByte(2)
                .requireX(LinuxAbi.BPF_JGE)
                .loadLength()
                .subtract(3)
                .multiplyByX()
                .dropIf(LinuxAbi.BPF_JGT, 10);
        assertEquals(
                0,
                SocketFilter.attach(
                        fd,
                        new ProgramBuilder()
                                .loadByte(0)
                                .dropIf(LinuxAbi.BPF_JGE, 0xB0)
                                .when(LinuxAbi.BPF_JEQ, 0xA1, product)
                                .require(LinuxAbi.BPF_JEQ, 0xA2)
                                .loadLength()
                                .require(LinuxAbi.BPF_JEQ, 4)
                                .accept()
                                .program()));
        final List<Integer> accepted = new ArrayList<>();
        final long[] messages = {
            0xA102_0200_0000_0000L,
            0xA101_0200_0000_0000L,
            0xA103_0200_0000_0000L,
            0xA105_0500_0000_0000L,
            0xA106_0600_0000_0000L,
            0xA200_0000_0000_0000L,
            0xA300_0000_0000_0000L,
            0xB000_0000_0000_0000L
        };
        for (int i = 0; i < messages.length; i++) {
            for (final int length : List.of(4, 5)) {
                send(messages[i], length);
                if (receive(fd) == length) {
                    accepted.add(10 * i + length);
                }
            }
        }
        assertEquals(List.of(4, 5, 34, 35, 44, 54), accepted);
        assertEquals(0, SocketFilter.detach(fd));
        send(messages[1], 4);
        assertEquals(4, receive(fd));
        assertEquals(-LinuxAbi.ENOENT, SocketFilter.detach(fd));
        FileSyscalls.close(fd);
        FileSyscalls.close(pair.get(ValueLayout.JAVA_INT, 4));
    }

    @Test
    void shouldReturnEinvalForInvalidProgram() {
        final int fd = open(LinuxAbi.SOCK_SEQPACKET);
        assertEquals(
                -LinuxAbi.EINVAL,
                SocketFilter.attach(
                        fd, SocketFilter.encode(LinuxAbi.BPF_LD | LinuxAbi.BPF_W | LinuxAbi.BPF_LEN, 0, 0, 0)));
        assertEquals(-LinuxAbi.EINVAL, SocketFilter.attach(fd));
        FileSyscalls.close(fd);
        FileSyscalls.close(pair.get(ValueLayout.JAVA_INT, 4));
    }
}
