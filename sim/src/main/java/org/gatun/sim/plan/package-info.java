/** What a simulation is made of: the configuration of its cluster, its workload and its faults. */
package org.gatun.sim.plan;
