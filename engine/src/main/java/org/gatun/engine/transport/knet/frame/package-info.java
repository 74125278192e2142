/**
 * The wire formats of knet, and what acts on a message alone: compression, reassembly and duplicate detection. Also
 * has the counters that all layers share. Uses no other knet package.
 */
package org.gatun.engine.transport.knet.frame;
