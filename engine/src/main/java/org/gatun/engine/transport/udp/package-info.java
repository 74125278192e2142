/**
 * The {@code udpu} and {@code udp} transports, which send each Totem frame unchanged as one UDP datagram.
 *
 * <p>All types are confined to the ring thread. They may depend on the interfaces of {@code engine.totem}, the system
 * calls of {@code native-bindings} and the {@code TOTEM} logger.
 */
package org.gatun.engine.transport.udp;
