/**
 * The handshake that exchanges session keys between Gatun nodes, rekeying, and the admission of frames. Uses
 * {@code frame}, {@code crypto} and {@code link}.
 */
package org.gatun.engine.transport.knet.session;
