package org.gatun.sim.evs;

/** A reference to one event of a process, used in counterexamples. */
public record EventRef(ProcessTrace process, int event) {
    String line() {
        return process.line(event);
    }
}
