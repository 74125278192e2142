package org.gatun.engine.config.model;

/**
 * The settings of the knet transport, other than its links. Immutable.
 *
 * @param linkMode {@code passive}, {@code active} or {@code rr}
 * @param compressionModel {@code none} or a libknet compression model
 * @param compressionThreshold the size in bytes below which packets are not compressed, or 0 for libknet's default
 * @param compressionLevel the level, on the model's own scale
 * @param pmtudInterval the seconds between path MTU discoveries
 * @param mtu the MTU in bytes, or 0 to discover it
 * @param nozzle the virtual network device that uses the ring's links, or {@code null} for none
 */
public record KnetSettings(
        String linkMode,
        CryptoSettings crypto,
        String compressionModel,
        long compressionThreshold,
        int compressionLevel,
        long pmtudInterval,
        long mtu,
        NozzleSettings nozzle) {}
