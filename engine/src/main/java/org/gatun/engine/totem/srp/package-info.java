/**
 * The Totem single ring protocol. It has no I/O, threads or clock of its own, and must be called by one thread at a
 * time. This package dispatches frames and timers; its subpackages hold the rest.
 */
package org.gatun.engine.totem.srp;
