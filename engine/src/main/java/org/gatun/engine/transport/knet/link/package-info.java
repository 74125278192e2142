/**
 * The peers and the links to them: heartbeat, path MTU discovery, link quality and the choice of a link. Uses
 * {@code frame}, {@code port} and {@code crypto}.
 */
package org.gatun.engine.transport.knet.link;
