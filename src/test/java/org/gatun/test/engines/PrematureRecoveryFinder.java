package org.gatun.test.engines;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds, in a C corosync log, the rings that it installed before receiving all retransmitted messages because it
 * carried over the token visit count of an aborted recovery. See docs/FINDINGS.md. The log must contain the debug
 * output of the TOTEM subsystem.
 */
public final class PrematureRecoveryFinder {
    /** Configuration text for {@link EngineUnderTest#editConfiguration} that enables debug logging for TOTEM only. */
    public static final String TOTEM_DEBUG_ON =
            "    debug: off\n    logger_subsys {\n        subsys: TOTEM\n        debug: on\n    }\n";
    /** The configuration text that {@link #TOTEM_DEBUG_ON} replaces. */
    public static final String DEBUG_OFF = "    debug: off\n";

    private static final String RECOVERY = "entering RECOVERY state.";
    private static final Pattern VISIT = Pattern.compile(
            "token retrans flag is \\d+ my set retrans flag\\d+ retrans queue empty \\d+ count (\\d+),");
    private static final Pattern END = Pattern.compile(
            "retrans flag count \\p{XDigit}+ token aru \\p{XDigit}+ install seq \\p{XDigit}+ aru (\\p{XDigit}+) (\\p{XDigit}+)");

    private PrematureRecoveryFinder() {}

    /** Returns the ids of the prematurely installed rings, as they appear in the log. */
    public static Set<String> in(final List<String> log) {
        final Set<String> found = new TreeSet<>();
        boolean first = false;
        boolean countCarriedOver = false;
        boolean hasMissingMessages = false;
        for (final String line : log) {
            final Matcher visit = VISIT.matcher(line);
            final Matcher end = END.matcher(line);
            final Matcher formed = UnreportedDepartureFinder.FORMED.matcher(line);
            if (line.contains(RECOVERY)) {
                first = true;
                countCarriedOver = false;
                hasMissingMessages = false;
            } else if (first && visit.find()) {
                first = false;
                countCarriedOver = !"0".equals(visit.group(1));
            } else if (end.find()) {
                hasMissingMessages = countCarriedOver && !end.group(1).equals(end.group(2));
            } else if (hasMissingMessages && formed.find()) {
                found.add(formed.group(1));
                hasMissingMessages = false;
            }
        }
        return found;
    }
}
