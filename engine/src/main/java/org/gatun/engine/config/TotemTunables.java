package org.gatun.engine.config;

import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;

/**
 * What can change of the {@code totem} section while the engine runs, timers and limits above all: configured values,
 * defaults, and what is derived from the token timeout and the number of nodes. Immutable. Made at start, at reload,
 * and when a client changes a key.
 */
public final class TotemTunables {
    /** Of the keys that have the values in force. */
    public static final String IN_FORCE = "runtime.config.totem.";

    private static final String COMPRESSION_MODEL = "totem.knet_compression_model";

    /** What is wrong, and with which key. */
    record Problem(String key, String text) {
    }

    private final Map<TotemNumber, Long> values = new EnumMap<>(TotemNumber.class);
    private final boolean retransmitDerived;
    /** Of the keys that are there. */
    private final Map<TotemNumber, ValueType> types = new EnumMap<>(TotemNumber.class);
    private final boolean blocksUnlistedIps;
    private final boolean cancelsTokenHoldOnRetransmit;
    private final String compressionModel;
    /** The bytes that a client gave: text that is not UTF-8 would be another one here, and too long for the map. */
    private final Value givenCompressionModel;
    private final int compressionLevel;

    private TotemTunables(final ConfigMap keys, final int nodes) {
        for (final TotemNumber number : TotemNumber.values()) {
            values.put(number, number.in(keys));
            final Value given = keys.get("totem." + number.key);
            if (given != null) {
                types.put(number, given.type());
            }
        }
        if (nodes > 2) {
            values.put(TotemNumber.TOKEN, token() + (nodes - 2) * keys.getU32("totem.token_coefficient", 650));
        }
        retransmitDerived = value(TotemNumber.TOKEN_RETRANSMIT) == 0;
        derive(TotemNumber.TOKEN_RETRANSMIT, token() / (value(TotemNumber.TOKEN_RETRANSMITS_BEFORE_LOSS_CONST) + 0.2));
        derive(TotemNumber.HOLD, value(TotemNumber.TOKEN_RETRANSMIT) * 0.8 - 10);
        // The C engine keeps this product in single precision.
        derive(TotemNumber.CONSENSUS, (float)(1.2 * token()));
        blocksUnlistedIps = !"no".equals(keys.getString("totem.block_unlisted_ips"));
        cancelsTokenHoldOnRetransmit = "yes".equals(keys.getString("totem.cancel_token_hold_on_retransmit"));
        final String model = keys.getString(COMPRESSION_MODEL);
        compressionModel = model == null ? "none" : model;
        final Value given = keys.get(COMPRESSION_MODEL);
        givenCompressionModel = given != null && given.type() == ValueType.STR
            ? given : Value.ofString(compressionModel);
        compressionLevel = (int)keys.getInteger(ValueType.I32, "totem.knet_compression_level", 0);
    }

    /** A default that follows from other values. */
    private void derive(final TotemNumber number, final double value) {
        values.replace(number, 0L, (long)value);
    }

    private long value(final TotemNumber number) {
        return values.get(number);
    }

    /**
     * The values that the map holds now; for a client's change of a key, to be checked with {@link #refusal()}.
     *
     * @param keys the map with the {@code totem} section
     * @param nodes number of nodes with an address on link 0. (C corosync 3.1.7 counts a node twice whose only key is
     *     ring0_addr, by an oversight that gives it a longer token timeout; this is not followed.)
     */
    public static TotemTunables of(final ConfigMap keys, final int nodes) {
        return new TotemTunables(keys, nodes);
    }

    /** What is wrong with the values, key first; {@code null} if they can be put in force. */
    public String refusal() {
        final Problem problem = problem();
        return problem == null ? null : problem.key() + ": " + problem.text();
    }

    /** The first value that is out of its range, {@code null} if all are good. */
    Problem problem() {
        return values.keySet().stream().map(this::problem).filter(Objects::nonNull).findFirst().orElse(null);
    }

    private Problem problem(final TotemNumber number) {
        final ValueType type = types.get(number);
        if (type != null && type != ValueType.U32) {
            return new Problem("totem." + number.key, "must be a u32, but is a " + type.label());
        }
        final long value = value(number);
        if (value < number.minimum) {
            return number == TotemNumber.TOKEN_RETRANSMIT && retransmitDerived
                ? new Problem("totem.token", "token (" + token() + " ms) and token_retransmits_before_loss_const ("
                    + value(TotemNumber.TOKEN_RETRANSMITS_BEFORE_LOSS_CONST) + ") give a token_retransmit of " + value
                    + " ms, which is below " + number.minimum + " ms")
                : new Problem("totem." + number.key, "must be at least " + number.minimum
                + " ms, but is " + value + " ms");
        }
        if (number == TotemNumber.TOKEN_WARNING && value > 100) {
            return new Problem("totem.token_warning", "must be 0 (off) to 100 percent, but is " + value);
        }
        if (number == TotemNumber.CONSENSUS && value < value(TotemNumber.JOIN)) {
            return new Problem("totem.consensus", "must not be below join (" + value(TotemNumber.JOIN)
                + " ms), but is " + value + " ms");
        }
        return null;
    }

    /** A value as the ring takes it: what exceeds an {@code int} is the largest one. */
    int limited(final TotemNumber number) {
        return (int)Math.min(value(number), Integer.MAX_VALUE);
    }

    /** The token timeout in milliseconds, the coefficient added. */
    long token() {
        return value(TotemNumber.TOKEN);
    }

    boolean blocksUnlistedIps() {
        return blocksUnlistedIps;
    }

    boolean cancelsTokenHoldOnRetransmit() {
        return cancelsTokenHoldOnRetransmit;
    }

    KnetSettings knet(final String linkMode, final CryptoSettings crypto, final NozzleSettings nozzle) {
        return new KnetSettings(linkMode, crypto, compressionModel, value(TotemNumber.KNET_COMPRESSION_THRESHOLD),
            compressionLevel, value(TotemNumber.KNET_PMTUD_INTERVAL), value(TotemNumber.KNET_MTU), nozzle);
    }

    /** Compression stays: it changes with the file alone, which is checked. */
    KnetSettings tune(final KnetSettings knet) {
        return new KnetSettings(knet.linkMode(), knet.crypto(), knet.compressionModel(), knet.compressionThreshold(),
            knet.compressionLevel(), value(TotemNumber.KNET_PMTUD_INTERVAL), value(TotemNumber.KNET_MTU),
            knet.nozzle());
    }

    /** Writes the {@code runtime.config.totem} keys of the values in force, those of links apart. */
    public void publish(final ConfigMap map) {
        values.forEach((number, value) -> put(map, number.key, value));
        put(map, "block_unlisted_ips", blocksUnlistedIps ? 1 : 0);
        put(map, "cancel_token_hold_on_retransmit", cancelsTokenHoldOnRetransmit ? 1 : 0);
        map.put(IN_FORCE + "knet_compression_level", Value.ofI32(compressionLevel));
        map.put(IN_FORCE + "knet_compression_model", givenCompressionModel);
    }

    private static void put(final ConfigMap map, final String name, final long value) {
        map.put(IN_FORCE + name, Value.ofU32(value));
    }
}
