/**
 * A checker for extended virtual synchrony (EVS). A {@link org.gatun.sim.evs.Trace} records
 * what each ring process and each CPG client observed, and the {@link org.gatun.sim.evs.EvsChecker} verifies
 * each property against it. Property numbers follow Moser, Amir, Melliar-Smith and Agarwal, <i>Extended Virtual
 * Synchrony</i> (ICDCS 1994). G1 to G9 are properties of the ring below EVS, and C1 to C9 of the process groups above
 * it.
 *
 * <p>A file holds one process's events in order, one per line. For example, {@code p=1 inc=0 i=7 ev=dlv m=2.0.5
 * c=R:1.2c seq=12 h=9f} is the eighth event of node 1's first incarnation: the delivery of message 5 from node 2 in the
 * regular configuration of ring 1.2c. {@link org.gatun.sim.evs.EventKind} lists all kinds of events.
 *
 * <p>The checker uses no clocks or threads. It derives the order of events from the traces alone.
 */
package org.gatun.sim.evs;
