/** Connects the knet protocol to the host: UDP sockets, crypto providers and the nozzle device. */
package org.gatun.engine.transport.knet.host;
