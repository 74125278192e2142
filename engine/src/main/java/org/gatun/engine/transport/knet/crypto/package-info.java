/**
 * Ciphers, the shared key and its rotation, session keys and their replay windows, and the sealing of frames with them.
 * Uses {@code frame}, and knows nothing of peers or links.
 */
package org.gatun.engine.transport.knet.crypto;
