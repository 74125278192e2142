package org.gatun.tools.check;

import java.util.regex.Pattern;

/** Keys of the configuration file that Gatun takes otherwise than C corosync does. */
enum KeyDifference {
    /** Its own section. */
    OWN("gatun\\..*", "ignored by C corosync, but takes effect in Gatun"),
    /** Strangers. */
    STRANGERS("totem\\.block_unlisted_ips",
        "over udp and udpu, Gatun always drops packets from nodes that are not in the nodelist, regardless of "
            + "this setting"),
    /** The kernel's transport, which Java has no sockets of. */
    SCTP("totem\\.interface\\.\\d\\.knet_transport", "Gatun needs libknet for sctp"),
    /** The host's device. */
    NOZZLE("nozzle\\.macaddr",
        "if it is invalid, Gatun logs this and continues without the device; C corosync exits"),
    /** What votequorum remembers. */
    VOTES("quorum\\.expected_votes_tracking",
        "Gatun persists the expected votes when they increase; C corosync writes 0 once, and does not start "
            + "without that file"),
    /** The limit of a visit. */
    VISIT("totem\\.(max_messages|window_size)",
        "over knet, Gatun also limits how many bytes a node sends per token visit");

    private final Pattern keys;
    private final String text;

    KeyDifference(final String keys, final String text) {
        this.keys = Pattern.compile(keys);
        this.text = text;
    }

    /** What is different with a key with its full name, {@code null} for nothing. */
    static String of(final String key) {
        for (final KeyDifference difference : values()) {
            if (difference.keys.matcher(key).matches()) {
                return difference.text;
            }
        }
        return null;
    }
}
