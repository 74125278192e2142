/** The network as the knet protocol sees it. The daemon and the simulator implement it. Uses no other knet package. */
package org.gatun.engine.transport.knet.port;
