/** The Noise handshake that distributes knet's session keys. Deterministic: the caller provides the random keys. */
package org.gatun.engine.transport.noise;
