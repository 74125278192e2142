/**
 * The interface to ciphers and MACs, and its implementation with OpenSSL 1.1 or 3, which is fast without JIT
 * compilation. A thin, typed wrapper for functions of {@code openssl/evp.h} and {@code hmac.h}.
 */
package org.gatun.natives.crypto;
