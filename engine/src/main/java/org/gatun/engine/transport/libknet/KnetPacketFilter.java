package org.gatun.engine.transport.libknet;

import static org.gatun.natives.abi.LinuxAbi.BPF_JEQ;
import static org.gatun.natives.abi.LinuxAbi.BPF_JGE;
import static org.gatun.natives.abi.LinuxAbi.BPF_JGT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.InetSocketAddress;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.transport.knet.frame.KnetFrame;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.SocketAddresses;
import org.gatun.natives.linux.SocketFilter;
import org.gatun.natives.linux.SocketFilter.ProgramBuilder;
import org.gatun.natives.linux.Sockets;
import org.slf4j.Logger;

/**
 * A BPF socket filter that protects libknet 1.25 from malformed packets. That version copies fragments to unchecked
 * offsets (CVE-2026-15813), leaks memory contents in replies to short packets, and decompresses zstd packets with a
 * context that may not exist. The kernel drops such packets before they reach the socket.
 *
 * <p>The filter applies only to plaintext traffic. Sealed packets cannot be inspected before decryption, and only key
 * holders can create them. The filter is stateless, so fragments that are inconsistent with each other still pass.
 *
 * <p>Checked fields, with offsets in the UDP payload (source: {@code libknet/onwire.h} of kronosnet 1.25):
 * <pre>
 *  all        0 u8 version, 1            1 u8 type
 *  0x00 data  8 u8 compression, 0 to 7  11 u8 fragments  12 u8 fragment index, from 1; 0 if not fragmented
 *            13 i8 channel, 0 to 31     14 payload of a message of at most 65536 bytes: at least one byte,
 *                                          or two if compressed and not fragmented
 *  0x81 ping, 0x82 pong      6 u8 link, 0 to 7    26 bytes
 *  0x83 pmtud, 0x84 reply    6 u8 link, 0 to 7    9 bytes or more
 * </pre>
 * <p>Confined to the ring thread.
 */
final class KnetPacketFilter {
    /** The compression model that libknet decompresses with the context of the locally configured model. */
    static final String ZSTD_MODEL = "zstd";

    private static final Logger LOG = Loggers.get("TOTEM");

    private static final Path DESCRIPTORS = Path.of("/proc/self/fd");
    /** Length of the UDP header, which a socket filter sees before the payload. */
    private static final int UDP = 8;

    /**
     * Minimum length of a compressed message in any model. A single byte can be lz4's empty message, for which libknet
     * 1.25 copies 66586 bytes.
     */
    private static final int COMPRESSED_MIN = 2;

    private static final int COMPRESSIONS = 8;
    private static final int ZSTD = 7;

    private long[] program = program(/* acceptsZstd= */ false);
    /** The local socket addresses of the links. */
    private final Set<InetSocketAddress> sources = new HashSet<>();

    private boolean plaintext;

    static long[] program(final boolean acceptsZstd) {
        final ProgramBuilder fragment = new ProgramBuilder()
                .loadByte(UDP + KnetFrame.FRAGMENT)
                .require(BPF_JGE, 1)
                .copyToX()
                .loadByte(UDP + KnetFrame.FRAGMENTS)
                .dropIf(BPF_JGT, KnetFrame.FRAGMENTS_MAX)
                .requireX(BPF_JGE)
                .loadLength()
                .subtract(UDP + KnetFrame.PAYLOAD)
                .multiplyByX()
                .dropIf(BPF_JGT, KnetFrame.MESSAGE_MAX);
        final ProgramBuilder data = new ProgramBuilder()
                .loadLength()
                .dropIf(BPF_JGT, UDP + KnetFrame.PAYLOAD + KnetFrame.MESSAGE_MAX)
                .require(BPF_JGT, UDP + KnetFrame.PAYLOAD)
                .loadByte(UDP + KnetFrame.CHANNEL)
                .dropIf(BPF_JGE, KnetFrame.CHANNELS)
                .loadByte(UDP + KnetFrame.METHOD)
                .dropIf(BPF_JGE, acceptsZstd ? COMPRESSIONS : ZSTD)
                .loadByte(UDP + KnetFrame.FRAGMENTS)
                .when(BPF_JGT, 1, fragment)
                .loadByte(UDP + KnetFrame.METHOD)
                .when(BPF_JEQ, 0, new ProgramBuilder())
                .loadLength()
                .require(BPF_JGE, UDP + KnetFrame.PAYLOAD + COMPRESSED_MIN);
        final ProgramBuilder ping = new ProgramBuilder()
                .loadByte(UDP + KnetFrame.LINK)
                .dropIf(BPF_JGE, KnetFrame.LINKS)
                .loadLength()
                .require(BPF_JEQ, UDP + KnetFrame.PING_LENGTH);
        final ProgramBuilder pmtud = new ProgramBuilder()
                .loadByte(UDP + KnetFrame.LINK)
                .dropIf(BPF_JGE, KnetFrame.LINKS)
                .loadLength()
                .require(BPF_JGE, UDP + KnetFrame.PROBE_LENGTH);
        return new ProgramBuilder()
                .loadByte(UDP)
                .require(BPF_JEQ, KnetFrame.VERSION)
                .loadByte(UDP + KnetFrame.TYPE)
                .when(BPF_JEQ, KnetFrame.DATA, data)
                .when(BPF_JEQ, KnetFrame.PING, ping)
                .when(BPF_JEQ, KnetFrame.PONG, ping)
                .when(BPF_JEQ, KnetFrame.PROBE, pmtud)
                .when(BPF_JEQ, KnetFrame.PROBE_REPLY, pmtud)
                .program();
    }

    /** Sets whether this node's compression model is zstd. */
    void setAcceptsZstd(final boolean acceptsZstd) {
        program = program(acceptsZstd);
        if (plaintext) {
            apply();
        }
    }

    /** Registers the local address of a link socket that libknet has created. */
    void add(final InetSocketAddress source) {
        sources.add(source);
        apply();
    }

    /** Sets whether only plaintext packets are accepted. The filter is attached only in that case. */
    void setPlaintext(final boolean isPlaintext) {
        if (plaintext != isPlaintext) {
            plaintext = isPlaintext;
            apply();
        }
    }

    private void apply() {
        try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(DESCRIPTORS);
                Arena arena = Arena.ofConfined()) {
            final MemorySegment address = arena.allocate(SocketAddresses.SOCKADDR_MAX, Long.BYTES);
            final MemorySegment length = arena.allocate(ValueLayout.JAVA_INT);
            for (final Path descriptor : descriptors) {
                final int fd = Integer.parseInt(descriptor.getFileName().toString());
                length.set(ValueLayout.JAVA_INT, 0, (int) address.byteSize());
                if (Sockets.getsockname(fd, address, length) == 0
                        && isLinkAddress(address)
                        && Sockets.getsockoptInt(fd, LinuxAbi.SOL_SOCKET, LinuxAbi.SO_TYPE) == LinuxAbi.SOCK_DGRAM) {
                    apply(fd);
                }
            }
        } catch (final IOException e) {
            LOG.warn("Cannot find the link sockets to set their packet filter: {}", e.getMessage());
        }
    }

    private boolean isLinkAddress(final MemorySegment address) {
        return SocketAddresses.isInet(address, 0)
                && sources.contains(
                        new InetSocketAddress(SocketAddresses.inet(address, 0), SocketAddresses.port(address, 0)));
    }

    private void apply(final int fd) {
        final int rc = plaintext ? SocketFilter.attach(fd, program) : SocketFilter.detach(fd);
        if (rc < 0 && rc != -LinuxAbi.ENOENT) {
            LOG.warn("Cannot change the packet filter of a link: {} ({})", Errno.strerror(-rc), -rc);
        }
    }
}
