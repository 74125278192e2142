/**
 * Deterministic simulation of whole clusters on one thread, and the command that runs it. All randomness comes from one
 * seed. The packages import one way: {@code run}, then {@code safety} and {@code cluster}, {@code
 * network}, then {@code plan} and {@code ring}, and last {@code evs}.
 */
package org.gatun.sim;
