/**
 * The simulation core shared by all simulated clusters. It does not depend on the engine, so the engine's own tests can
 * use it too.
 */
package org.gatun.sim;
