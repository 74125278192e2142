/**
 * Chaos tests: mixed rings of real engines run under load while network, process and host faults are injected, all
 * derived from one seed. Clients record what they observe, and {@link org.gatun.sim.evs.EvsChecker} verifies the
 * traces. The machine's clock is never changed.
 */
package org.gatun.test.chaos;
