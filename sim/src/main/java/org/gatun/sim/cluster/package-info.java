/** The simulated cluster: hosts that run the production engine on a virtual clock, sockets, threads and disk. */
package org.gatun.sim.cluster;
