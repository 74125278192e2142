/** Observers of one ring: they parse its frames, record its trace and count the states that it reaches. */
package org.gatun.sim.ring;
