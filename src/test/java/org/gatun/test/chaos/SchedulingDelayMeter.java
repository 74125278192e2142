package org.gatun.test.chaos;

import org.gatun.test.engines.CPrograms;
import org.gatun.test.engines.ClientProgram;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.CheckoutPaths;

/** Runs {@code scheddelay.c} beside an engine, at its priority. That tells the machine's pauses from those of a JVM. */
final class SchedulingDelayMeter extends ClientProgram {
    SchedulingDelayMeter(final EngineUnderTest engine) {
        super(
                engine,
                RealtimePriority.command(
                        CPrograms.buildLibcpgProgram(CheckoutPaths.cSources().resolve("scheddelay.c"))
                                .toString()),
                () -> "");
    }

    /** Returns the longest delay so far, in microseconds. */
    long longestUs() {
        return reports().stream().mapToLong(Long::parseLong).max().orElse(0);
    }
}
