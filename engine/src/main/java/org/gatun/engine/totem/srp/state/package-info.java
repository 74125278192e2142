/**
 * The state that ordering and membership share: the installed ring, timers, counters, the status of each peer, and the
 * callbacks to the layer above.
 */
package org.gatun.engine.totem.srp.state;
