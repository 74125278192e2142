/**
 * The Totem single ring protocol. It has no I/O, threads or clock of its own, and must be called by one thread at a
 * time.
 */
package org.gatun.engine.totem.srp;
