/**
 * The quorum service: reports to clients whether this partition is quorate and which nodes it contains. A quorum
 * provider makes the decision.
 */
package org.gatun.engine.service.quorum;
