/**
 * The votequorum service: counts votes and reports the quorum state to the quorum service. Nodes exchange their votes
 * in every synchronisation. The arithmetic is in {@link org.gatun.engine.service.votequorum.QuorumCalculator}.
 */
package org.gatun.engine.service.votequorum;
