/**
 * Ciphers and MACs from OpenSSL 1.1 or 3, which are fast without JIT compilation. A thin, typed wrapper for functions
 * of {@code openssl/evp.h} and {@code hmac.h}.
 */
package org.gatun.natives.crypto;
