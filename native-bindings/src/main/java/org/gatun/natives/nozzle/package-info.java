/**
 * Bindings for libnozzle 1.25, which manages the kernel tap devices that carry Ethernet over knet. A thin typed wrapper
 * around the code that jextract generates from {@code libnozzle.h}; see {@code native-bindings/src/jextract}.
 */
package org.gatun.natives.nozzle;
