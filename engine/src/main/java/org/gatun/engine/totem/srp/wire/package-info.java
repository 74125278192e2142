/**
 * The wire formats of Totem frames and of the Gatun extensions, with node sets and serial number arithmetic. See
 * docs/PROTOCOL.md.
 */
package org.gatun.engine.totem.srp.wire;
