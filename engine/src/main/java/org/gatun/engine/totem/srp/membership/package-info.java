/**
 * Membership and recovery: gather and commit, the choice of the next ring from link state, and the recovery of messages
 * from the previous ring.
 */
package org.gatun.engine.totem.srp.membership;
