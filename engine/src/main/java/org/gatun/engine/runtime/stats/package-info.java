/** Observes a running engine: statistics, the membership history and the analysis of stalls. */
package org.gatun.engine.runtime.stats;
