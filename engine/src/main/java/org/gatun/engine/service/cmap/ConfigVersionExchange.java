package org.gatun.engine.service.cmap;

import java.util.function.Supplier;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.cmap.ConfigValueType;
import org.gatun.engine.config.model.ConfigSummary;
import org.gatun.engine.config.model.NodeIds;
import org.gatun.engine.config.parser.ConfigurationException;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.service.MemberCmapKeys;
import org.gatun.engine.service.MessageReader;
import org.gatun.engine.service.MessageWriter;
import org.gatun.engine.service.ServiceContext;
import org.gatun.engine.service.ServiceTimers;
import org.gatun.engine.service.SyncService;
import org.gatun.engine.service.stats.StatisticsMap;
import org.gatun.engine.totem.RingId;
import org.slf4j.Logger;

/**
 * Exchanges {@code totem.config_version} between nodes. A node that starts with an older configuration than the
 * cluster's shuts down. Gatun adds a second item, which C corosync ignores: the node's {@link ConfigSummary}.
 * <pre>
 *  offset  size    field   type     meaning
 *       0    16    header           id 0
 *      16     1    reason  u8       0 synchronisation, 1 an item has changed
 *      24     1    items   u8
 *      32     1    -                reserved
 *      40     1    -                reserved
 *      48          items            each, rounded up to 8 bytes:
 *              264   name  name264  @0
 *                1   type  u8       @264, 0 = no such key
 *                8   n     u64      @272
 *                n   value          @280
 * </pre>
 * Source: corosync exec/cmap.c. Not thread-safe.
 */
final class ConfigVersionExchange implements SyncService {
    private static final int FUNCTION = 0;
    private static final String KEY = "totem.config_version";
    private static final String SUMMARY = "gatun.configuration";
    private static final Logger LOGGER = Loggers.get("CMAP");

    private static final int REASON = 16;
    private static final int COUNT = 24;
    private static final int ITEMS = 48;
    private static final int ITEM_TYPE = 264;
    private static final int ITEM_LENGTH = 272;
    private static final int ITEM_VALUE = 280;
    private static final int REASON_SYNC = 0;
    private static final int REASON_NEW_VERSION = 1;
    private static final long RETRY_NS = 5_000_000L;

    private final ServiceContext context;
    private final StatisticsMap statistics;
    private final Supplier<String> summary;
    private final MessageWriter writer = new MessageWriter();
    private final ServiceTimers.Timer retry;
    private final TimeoutComparison timeouts;
    /** The members that were in this node's previous ring. */
    private int[] stayed = {};

    private boolean first = true;
    private long localVersion;
    private long highestVersion;

    ConfigVersionExchange(
            final ServiceContext context, final StatisticsMap statistics, final Supplier<String> summary) {
        this.context = context;
        this.statistics = statistics;
        this.summary = summary;
        this.retry = context.timers().create(this::announce);
        this.timeouts = new TimeoutComparison(context);
        context.onMessage(FUNCTION, ITEMS, this::onMessage);
        context.config().track(KEY, ConfigMap.TRACK_CHANGES, (key, event, newValue, oldValue) -> announce());
    }

    @Override
    public void syncInit(final int[] transitional, final int[] members, final RingId ringId) {
        stayed = transitional;
        timeouts.onNewRing();
        localVersion = context.config().getU64(KEY, 0);
        highestVersion = localVersion;
    }

    @Override
    public boolean syncProcess() {
        return send(REASON_SYNC);
    }

    @Override
    public void syncActivate() {
        if (stayed.length == 0 || !first) {
            return;
        }
        first = false;
        if (localVersion != 0 && highestVersion != localVersion) {
            LOGGER.error(
                    "Received config version ({}) is different than my config version ({})! Exiting",
                    Long.toUnsignedString(highestVersion),
                    Long.toUnsignedString(localVersion));
            // C corosync exits with 0, and its unit fails only because ExecStop= finds no engine.
            context.control().shutDown(ConfigurationException.EXIT_CONFIGURATION, outdated(localVersion));
        }
    }

    private String outdated(final long version) {
        return "its config_version " + Long.toUnsignedString(version) + " was lower than the cluster's "
                + Long.toUnsignedString(highestVersion);
    }

    private void onMessage(final MessageReader message, final int nodeId) {
        final int length = message.length();
        final int count = message.getU8(COUNT);
        long item = ITEMS;
        for (int i = 0; i < count && item + ITEM_VALUE <= length; i++) {
            final long valueLength = message.getLong(item + ITEM_LENGTH);
            if (valueLength < 0 || valueLength > length - item - ITEM_VALUE) {
                LOGGER.warn(
                        "cmap sync message from node {} contains an item that is too long",
                        Integer.toUnsignedString(nodeId));
                return;
            }
            if (KEY.equals(message.getName(item))) {
                final boolean number =
                        message.getU8(item + ITEM_TYPE) == ConfigValueType.U64.code() && valueLength == 8;
                final long version = number ? message.getLong(item + ITEM_VALUE) : 0;
                onVersion(nodeId, version);
                if (message.getU8(REASON) == REASON_SYNC
                        && version != 0
                        && Long.compareUnsigned(version, highestVersion) < 0
                        && !NodeIds.contains(stayed, nodeId)) {
                    context.control().expectExit(nodeId, outdated(version));
                }
            } else if (SUMMARY.equals(message.getName(item)) && valueLength <= ConfigMap.VALUE_LENGTH_MAX) {
                final byte[] text = new byte[(int) valueLength];
                message.getBytes(item + ITEM_VALUE, text, text.length);
                final ConfigValue value = ConfigValue.text(text);
                statistics.addUntracked(ConfigSummary.key(nodeId), () -> value);
                timeouts.onSummary(nodeId, ConfigSummary.parse(value.plain()));
            }
            item += ITEM_VALUE + valueLength + 7 & ~7L;
        }
    }

    private void onVersion(final int nodeId, final long version) {
        if (nodeId != context.localNodeId() && Long.compareUnsigned(version, highestVersion) > 0) {
            highestVersion = version;
        }
        context.config().put(MemberCmapKeys.key(nodeId, "config_version"), ConfigValue.ofU64(version));
    }

    /** Sends this node's items outside a synchronisation. */
    void announce() {
        if (!send(REASON_NEW_VERSION)) {
            retry.start(RETRY_NS);
        }
    }

    private boolean send(final int reason) {
        final ConfigValue value = context.config().get(KEY);
        final boolean isNumber = value != null && value.type() == ConfigValueType.U64;
        final int second = ITEMS + ITEM_VALUE + (isNumber ? Long.BYTES : 0);
        final ConfigValue text = ConfigValue.ofString(summary.get());
        writer.begin(second + ITEM_VALUE + text.length() + 7 & ~7);
        writer.putU8(REASON, reason).putU8(COUNT, 2).putName(ITEMS, KEY);
        if (isNumber) {
            writer.putU8(ITEMS + ITEM_TYPE, ConfigValueType.U64.code()).putLong(ITEMS + ITEM_LENGTH, Long.BYTES);
            value.copyTo(writer.segment(), ITEMS + ITEM_VALUE);
        }
        writer.putName(second, SUMMARY).putU8(second + ITEM_TYPE, text.type().code());
        writer.putLong(second + ITEM_LENGTH, text.length());
        text.copyTo(writer.segment(), second + ITEM_VALUE);
        return context.multicast(FUNCTION, writer);
    }
}
