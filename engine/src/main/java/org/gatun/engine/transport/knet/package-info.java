/**
 * The knet protocol as a deterministic state machine, wire-compatible with libknet. It performs no I/O, reads no clock
 * and draws no random numbers except through {@link org.gatun.engine.transport.knet.KnetDependencies}, so the daemon
 * and the simulator run the same {@link org.gatun.engine.transport.knet.KnetProtocol}. Confined to the ring thread.
 *
 * <p>This package has the data path. It builds on layers that import one way: {@code session}, {@code link},
 * {@code crypto}, and at the bottom {@code frame} and {@code port}.
 */
package org.gatun.engine.transport.knet;
