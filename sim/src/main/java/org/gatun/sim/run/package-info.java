/** The scenarios that a simulated cluster plays, their results, and the shrinking of failed ones. */
package org.gatun.sim.run;
