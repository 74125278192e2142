/**
 * Mutation tests of the simulator and the checker, which must detect bugs that are deliberately injected into the
 * engine.
 */
package org.gatun.sim.mutation;
