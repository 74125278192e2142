/** Space-time diagrams of simulation runs. */
package org.gatun.sim.diagram;
