/** Total ordering on an installed ring: multicast under flow control, retransmission, and delivery in sequence. */
package org.gatun.engine.totem.srp.ordering;
