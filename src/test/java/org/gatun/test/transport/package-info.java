/** Tests of the engine's transports on a real network, including interoperability with C corosync. */
package org.gatun.test.transport;
