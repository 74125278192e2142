/** Checks the views and quorum notifications of an episode of faults against the guarantees. */
package org.gatun.sim.safety;
