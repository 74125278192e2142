/** Observes a running engine: statistics and the analysis of stalls. */
package org.gatun.engine.runtime.stats;
