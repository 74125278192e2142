package org.gatun.test.engines;

import java.util.List;
import java.util.function.Supplier;

/**
 * A process running {@code cpgrecorder.c}: a CPG member that sends batches of messages and reports what it delivers.
 * The C file documents its commands and reports.
 */
public final class CpgRecorderProcess extends ClientProgram {
    CpgRecorderProcess(final EngineUnderTest engine, final String group, final Supplier<String> diagnosis) {
        super(engine, List.of(CPrograms.cpgRecorder().toString(), group), diagnosis);
    }

    @Override
    public String toString() {
        return "recorder on " + engine();
    }
}
