/** Off-heap storage for frames: the frame pool and the sort queue indexed by sequence number. */
package org.gatun.engine.totem.srp.buffer;
