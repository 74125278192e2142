/** Observers of the ring, for statistics and diagnosis. No decision of the protocol depends on them. */
package org.gatun.engine.totem.srp.stats;
