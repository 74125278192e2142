/**
 * Bindings for libknet 1.25, which provides redundant links between nodes with encryption, compression and path MTU
 * discovery. Thin, typed wrappers for the code that jextract generates from {@code libknet.h}; see
 * {@code native-bindings/src/jextract}.
 */
package org.gatun.natives.knet;
