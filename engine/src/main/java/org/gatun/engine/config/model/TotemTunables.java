package org.gatun.engine.config.model;

import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.cmap.ConfigValueType;
import org.gatun.engine.config.cmap.TotemNumericOption;

/**
 * The {@code totem} values that can change at run time, mainly timers and limits. Combines configured values, defaults,
 * and values derived from the token timeout and the node count. Immutable: a new instance is created at startup, on
 * reload, and when a client changes a key.
 */
public final class TotemTunables {
    /** The prefix of the keys that publish the effective values. */
    public static final String EFFECTIVE_PREFIX = "runtime.config.totem.";

    private static final String COMPRESSION_MODEL = "totem.knet_compression_model";

    /** A validation error and the key that caused it. */
    public record Problem(String key, String text) {}

    private final Map<TotemNumericOption, Long> values = new EnumMap<>(TotemNumericOption.class);
    private final boolean retransmitDerived;
    /** The actual types of the keys that are set. */
    private final Map<TotemNumericOption, ConfigValueType> types = new EnumMap<>(TotemNumericOption.class);

    private final boolean blocksUnlistedIps;
    private final boolean cancelsTokenHoldOnRetransmit;
    private final String compressionModel;
    /**
     * The compression model as the raw bytes that a client set. Decoding invalid UTF-8 would change them and could
     * exceed the map's length limit.
     */
    private final ConfigValue givenCompressionModel;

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
        compressionModel = keys.getString(COMPRESSION_MODEL, "none");
        final ConfigValue given = keys.get(COMPRESSION_MODEL);
        givenCompressionModel =
                given != null && given.type() == ConfigValueType.STR ? given : ConfigValue.ofString(compressionModel);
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
     * {@link #validationError()}.
     *
     * @param keys the map with the {@code totem} section
     * @param nodes the number of nodes with an address on link 0. (C corosync 3.1.7 counts a node twice if its only key
     *     is ring0_addr, which lengthens the token timeout. That bug is not reproduced.)
     */
    public static TotemTunables of(final ConfigMap keys, final int nodes) {
        return new TotemTunables(keys, nodes);
    }

    /** Returns a validation error that starts with the key, or {@code null} if the values are valid. */
    public String validationError() {
        final Problem problem = problem();
        return problem == null ? null : problem.key() + ": " + problem.text();
    }

    /** Returns the first invalid value, or {@code null} if all are valid. */
    public Problem problem() {
        return values.keySet().stream()
                .map(this::problem)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    private Problem problem(final TotemNumericOption number) {
        final ConfigValueType type = types.get(number);
        if (type != null && type != ConfigValueType.U32) {
            return new Problem("totem." + number.key, "must be a u32, but is a " + type.label());
        }
        final long value = value(number);
        if (value < number.minimum) {
            return number == TotemNumericOption.TOKEN_RETRANSMIT && retransmitDerived
                    ? new Problem(
                            "totem.token",
                            "token (" + token() + " ms) and token_retransmits_before_loss_const ("
                                    + value(TotemNumericOption.TOKEN_RETRANSMITS_BEFORE_LOSS_CONST)
                                    + ") give a token_retransmit of " + value
                                    + " ms, which is below " + number.minimum + " ms")
                    : new Problem(
                            "totem." + number.key,
                            "must be at least " + number.minimum + " ms, but is " + value + " ms");
        }
        if (number == TotemNumericOption.TOKEN_WARNING && value > 100) {
            return new Problem("totem.token_warning", "must be 0 (off) to 100 percent, but is " + value);
        }
        if (number == TotemNumericOption.CONSENSUS && value < value(TotemNumericOption.JOIN)) {
            return new Problem(
                    "totem.consensus",
                    "must not be below join (" + value(TotemNumericOption.JOIN) + " ms), but is " + value + " ms");
        }
        return null;
    }

    /** Returns the value of a totem option, clamped to {@code Integer.MAX_VALUE}. */
    int clampedValue(final TotemNumericOption number) {
        return (int) Math.min(value(number), Integer.MAX_VALUE);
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
                compressionModel,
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
        values.forEach((number, value) -> put(map, number.key, value));
        put(map, "block_unlisted_ips", blocksUnlistedIps ? 1 : 0);
        put(map, "cancel_token_hold_on_retransmit", cancelsTokenHoldOnRetransmit ? 1 : 0);
        map.put(EFFECTIVE_PREFIX + "knet_compression_level", ConfigValue.ofI32(compressionLevel));
        map.put(EFFECTIVE_PREFIX + "knet_compression_model", givenCompressionModel);
    }

    private static void put(final ConfigMap map, final String name, final long value) {
        map.put(EFFECTIVE_PREFIX + name, ConfigValue.ofU32(value));
    }
}
