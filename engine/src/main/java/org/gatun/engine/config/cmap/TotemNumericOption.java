package org.gatun.engine.config.cmap;

/**
 * The ring-wide numeric options of the {@code totem} section in validation order, each with its name, default and
 * minimum in milliseconds. Their key types, {@code TotemTunables} and the published runtime keys are derived from this
 * table.
 */
public enum TotemNumericOption {
    MAX_NETWORK_DELAY("max_network_delay", 50, 30),
    TOKEN("token", 3000, 30),
    TOKEN_WARNING("token_warning", 75, 0),
    TOKEN_RETRANSMIT("token_retransmit", 0, 30),
    HOLD("hold", 0, 14),
    JOIN("join", 50, 30),
    CONSENSUS("consensus", 0, 30),
    MERGE("merge", 200, 30),
    DOWNCHECK("downcheck", 1000, 30),
    TOKEN_RETRANSMITS_BEFORE_LOSS_CONST("token_retransmits_before_loss_const", 4, 0),
    SEND_JOIN("send_join", 0, 0),
    FAIL_RECV_CONST("fail_recv_const", 2500, 0),
    SEQNO_UNCHANGED_CONST("seqno_unchanged_const", 30, 0),
    HEARTBEAT_FAILURES_ALLOWED("heartbeat_failures_allowed", 0, 0),
    WINDOW_SIZE("window_size", 50, 0),
    MAX_MESSAGES("max_messages", 17, 0),
    MISS_COUNT_CONST("miss_count_const", 5, 0),
    KNET_PMTUD_INTERVAL("knet_pmtud_interval", 30, 0),
    KNET_MTU("knet_mtu", 0, 0),
    KNET_COMPRESSION_THRESHOLD("knet_compression_threshold", 0, 0);

    public final String key;
    public final long minimum;
    private final long defaultValue;

    TotemNumericOption(final String key, final long defaultValue, final long minimum) {
        this.key = key;
        this.defaultValue = defaultValue;
        this.minimum = minimum;
    }

    /**
     * Returns the configured value. A missing key or 0 selects the default, except that 0 disables the token warning.
     */
    public long readFrom(final ConfigMap keys) {
        final long value = keys.getU32("totem." + key, defaultValue);
        return value == 0 && this != TOKEN_WARNING ? defaultValue : value;
    }
}
