/** The virtual clock, the network with its faults, the attackers, and the checks of what is on the wire. */
package org.gatun.sim.network;
