package org.gatun.engine.config.model;

import java.util.EnumMap;
import java.util.Map;
import java.util.function.BiFunction;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.cmap.ConfigValueType;
import org.gatun.engine.config.cmap.TotemNumericOption;
import org.gatun.engine.config.parser.ConfigurationException;

/**
 * The {@code totem} values that can change at run time, mainly timers and limits. Combines configured values, defaults,
 * and values derived from the token timeout and the node count. Immutable: a new instance is created at startup, on
 * reload, and when a client changes a key.
 */
public final class TotemTunables {
    /** The prefix of the keys that publish the effective values. */
    public static final String EFFECTIVE_PREFIX = "runtime.config.totem.";

    private static final String COMPRESSION_MODEL = "totem.knet_compression_model";

    private final Map<TotemNumericOption, Long> values = new EnumMap<>(TotemNumericOption.class);
    private final boolean retransmitDerived;
    /** The actual types of the keys that are set. */
    private final Map<TotemNumericOption, ConfigValueType> types = new EnumMap<>(TotemNumericOption.class);

    private final boolean blocksUnlistedIps;
    private final boolean cancelsTokenHoldOnRetransmit;
    /**
     * The compression model as the raw bytes that a client set. Decoding invalid UTF-8 would change them and could
     * exceed the map's length limit.
     */
    private final ConfigValue compressionModel;

    private final int compressionLevel;

    private TotemTunables(final ConfigMap keys, final int nodes) {
        for (final TotemNumericOption number : TotemNumericOption.values()) {
            values.put(number, number.readFrom(keys));
            final ConfigValue given = keys.get("totem." + number.key);
            if (given != null) {
                types.put(number, given.type());
            }
        }
        if (nodes > 2) {
            values.put(TotemNumericOption.TOKEN, token() + (nodes - 2) * keys.getU32("totem.token_coefficient", 650));
        }
        retransmitDerived = value(TotemNumericOption.TOKEN_RETRANSMIT) == 0;
        derive(
                TotemNumericOption.TOKEN_RETRANSMIT,
                token() / (value(TotemNumericOption.TOKEN_RETRANSMITS_BEFORE_LOSS_CONST) + 0.2));
        derive(TotemNumericOption.HOLD, value(TotemNumericOption.TOKEN_RETRANSMIT) * 0.8 - 10);
        // C corosync computes this product in single precision.
        derive(TotemNumericOption.CONSENSUS, (float) (1.2 * token()));
        blocksUnlistedIps = !"no".equals(keys.getString("totem.block_unlisted_ips"));
        cancelsTokenHoldOnRetransmit = "yes".equals(keys.getString("totem.cancel_token_hold_on_retransmit"));
        compressionModel =
                keys.getString(COMPRESSION_MODEL) == null ? ConfigValue.ofString("none") : keys.get(COMPRESSION_MODEL);
        compressionLevel = (int) keys.getInteger(ConfigValueType.I32, "totem.knet_compression_level", 0);
    }

    /** Sets a derived default, unless the value is configured. */
    private void derive(final TotemNumericOption number, final double value) {
        values.replace(number, 0L, (long) value);
    }

    private long value(final TotemNumericOption number) {
        return values.get(number);
    }

    /**
     * Reads the current values from the map. After a client's change, validate the result with
     * {@link #check}.
     *
     * @param keys the map with the {@code totem} section
     * @param nodes the number of nodes with an address on link 0. (C corosync 3.1.7 counts a node twice if its only key
     *     is ring0_addr, which lengthens the token timeout. That bug is not reproduced.)
     */
    public static TotemTunables of(final ConfigMap keys, final int nodes) {
        return new TotemTunables(keys, nodes);
    }

    /**
     * Validates the values.
     *
     * @param invalid creates the exception from the first invalid key and the description of its problem
     */
    public void check(final BiFunction<String, String, ConfigurationException> invalid) throws ConfigurationException {
        for (final TotemNumericOption number : values.keySet()) {
            final String key = "totem." + number.key;
            final ConfigValueType type = types.getOrDefault(number, ConfigValueType.U32);
            final long value = value(number);
            if (type != ConfigValueType.U32) {
                throw invalid.apply(key, "must be a u32, but is a " + type.label());
            }
            if (value < number.minimum && number == TotemNumericOption.TOKEN_RETRANSMIT && retransmitDerived) {
                throw invalid.apply(
                        "totem.token",
                        "token (" + token() + " ms) and token_retransmits_before_loss_const ("
                                + value(TotemNumericOption.TOKEN_RETRANSMITS_BEFORE_LOSS_CONST)
                                + ") give a token_retransmit of " + value
                                + " ms, which is below " + number.minimum + " ms");
            }
            if (value < number.minimum) {
                throw invalid.apply(key, "must be at least " + number.minimum + " ms, but is " + value + " ms");
            }
            if (number == TotemNumericOption.TOKEN_WARNING && value > 100) {
                throw invalid.apply(key, "must be 0 (off) to 100 percent, but is " + value);
            }
            if (number == TotemNumericOption.CONSENSUS && value < value(TotemNumericOption.JOIN)) {
                throw invalid.apply(
                        key,
                        "must not be below join (" + value(TotemNumericOption.JOIN) + " ms), but is " + value + " ms");
            }
        }
    }

    /** Returns the value of a totem option, clamped to {@code Integer.MAX_VALUE}. */
    int clampedValue(final TotemNumericOption number) {
        return (int) Math.min(value(number), Integer.MAX_VALUE);
    }

    /** Returns whether an option has been set, even if to its default. */
    boolean isSet(final TotemNumericOption number) {
        return types.containsKey(number);
    }

    /** Returns the token timeout in milliseconds, including the token coefficient. */
    public long token() {
        return value(TotemNumericOption.TOKEN);
    }

    boolean blocksUnlistedIps() {
        return blocksUnlistedIps;
    }

    boolean cancelsTokenHoldOnRetransmit() {
        return cancelsTokenHoldOnRetransmit;
    }

    public KnetSettings knet(final String linkMode, final CryptoSettings crypto, final NozzleSettings nozzle) {
        return new KnetSettings(
                linkMode,
                crypto,
                compressionModel.asString(),
                value(TotemNumericOption.KNET_COMPRESSION_THRESHOLD),
                compressionLevel,
                value(TotemNumericOption.KNET_PMTUD_INTERVAL),
                value(TotemNumericOption.KNET_MTU),
                nozzle);
    }

    /**
     * Returns the knet settings with the current MTU values. Compression is kept, since it changes only through a
     * validated reload.
     */
    KnetSettings tune(final KnetSettings knet) {
        return new KnetSettings(
                knet.linkMode(),
                knet.crypto(),
                knet.compressionModel(),
                knet.compressionThreshold(),
                knet.compressionLevel(),
                value(TotemNumericOption.KNET_PMTUD_INTERVAL),
                value(TotemNumericOption.KNET_MTU),
                knet.nozzle());
    }

    /** Publishes the effective values as {@code runtime.config.totem} keys, except those of links. */
    public void publish(final ConfigMap map) {
        values.forEach((number, value) -> map.put(EFFECTIVE_PREFIX + number.key, ConfigValue.ofU32(value)));
        map.put(EFFECTIVE_PREFIX + "block_unlisted_ips", ConfigValue.ofU32(blocksUnlistedIps ? 1 : 0));
        map.put(
                EFFECTIVE_PREFIX + "cancel_token_hold_on_retransmit",
                ConfigValue.ofU32(cancelsTokenHoldOnRetransmit ? 1 : 0));
        map.put(EFFECTIVE_PREFIX + "knet_compression_level", ConfigValue.ofI32(compressionLevel));
        map.put(EFFECTIVE_PREFIX + "knet_compression_model", compressionModel);
    }
}
