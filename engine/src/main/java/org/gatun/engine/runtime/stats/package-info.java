/** Observes a running engine: statistics, the journal and the analysis of stalls. */
package org.gatun.engine.runtime.stats;
