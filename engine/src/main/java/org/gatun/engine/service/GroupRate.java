package org.gatun.engine.service;

import java.util.List;
import java.util.regex.Pattern;

/**
 * The recent traffic of a process group, from all its members.
 *
 * @param hexName the group's name in hexadecimal, because it may contain any byte
 */
public record GroupRate(String hexName, long messagesPerSecond, long bytesPerSecond) {
    /** The statistics key that lists the rates of as many groups as fit. */
    public static final String KEY = "stats.engine.group_rates";

    private static final Pattern TEXT = Pattern.compile("(\\p{XDigit}*):(\\d{1,18}):(\\d{1,18})");

    /** Parses the value of {@link #KEY}. */
    public static List<GroupRate> parseAll(final String text) {
        return TEXT.matcher(text)
                .results()
                .map(found ->
                        new GroupRate(found.group(1), Long.parseLong(found.group(2)), Long.parseLong(found.group(3))))
                .toList();
    }

    @Override
    public String toString() {
        return hexName + ':' + messagesPerSecond + ':' + bytesPerSecond;
    }
}
