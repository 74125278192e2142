package org.gatun.tools.check;

import java.util.regex.Pattern;

/** The configuration keys that Gatun interprets differently from C corosync. */
enum KeyIncompatibility {
    /** Only Gatun reads the {@code gatun} section. */
    GATUN_SECTION("gatun\\..*", "ignored by C corosync, but takes effect in Gatun"),
    /** Gatun and C corosync differ on packets from nodes that are not in the nodelist. */
    UNLISTED_IPS(
            "totem\\.block_unlisted_ips",
            "over udp and udpu, Gatun always drops packets from nodes that are not in the nodelist, regardless of "
                    + "this setting"),
    /** SCTP links, which Gatun's Java knet does not support. */
    SCTP("totem\\.interface\\.\\d\\.knet_transport", "Gatun needs libknet for sctp"),
    /** Gatun and C corosync differ on an invalid MAC address of the nozzle device. */
    NOZZLE("nozzle\\.macaddr", "if it is invalid, Gatun logs this and continues without the device; C corosync exits"),
    /** Gatun and C corosync differ on the persistent tracking of expected votes. */
    VOTES(
            "quorum\\.expected_votes_tracking",
            "Gatun persists the expected votes when they increase; C corosync writes 0 once, and does not start "
                    + "without that file"),
    /** Gatun and C corosync differ on the flow control limits for one token visit. */
    FLOW_CONTROL(
            "totem\\.(max_messages|window_size)",
            "over knet, Gatun also limits how many bytes a node sends per token visit");

    private final Pattern keys;
    private final String text;

    KeyIncompatibility(final String keys, final String text) {
        this.keys = Pattern.compile(keys);
        this.text = text;
    }

    /** Returns a description of the difference for a fully qualified key, or {@code null} if there is none. */
    static String of(final String key) {
        for (final KeyIncompatibility difference : values()) {
            if (difference.keys.matcher(key).matches()) {
                return difference.text;
            }
        }
        return null;
    }
}
