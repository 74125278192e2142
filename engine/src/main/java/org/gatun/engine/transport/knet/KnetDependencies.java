package org.gatun.engine.transport.knet;

import java.lang.foreign.SegmentAllocator;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.gatun.engine.transport.knet.crypto.HandshakeExecutor;
import org.gatun.engine.transport.knet.port.DatagramNetwork;
import org.gatun.natives.crypto.CryptoProvider;

/**
 * Everything that {@link KnetProtocol} needs from its environment.
 *
 * @param network opens the links' sockets
 * @param memory provides buffers, which need not be zeroed and must stay valid until the protocol is closed
 * @param crypto provides ciphers and MACs
 * @param random fills an array with unpredictable bytes; must be thread-safe
 * @param stopwatch nanoseconds, used only for the statistics of encryption and compression
 * @param handshakes computes the handshakes for session keys
 */
public record KnetDependencies(
        DatagramNetwork network,
        SegmentAllocator memory,
        CryptoProvider crypto,
        Consumer<byte[]> random,
        LongSupplier stopwatch,
        HandshakeExecutor handshakes) {}
