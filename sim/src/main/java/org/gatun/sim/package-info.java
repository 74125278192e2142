/**
 * Deterministic simulation of whole clusters on one thread. The engine's ring, group layer, service synchronization,
 * CPG and votequorum run on a virtual clock, network and disk. All randomness comes from one seed.
 */
package org.gatun.sim;
