/** Frames from one member to another, outside the ordered stream: the datagrams of clients, and the reports for tools. */
package org.gatun.engine.totem.srp.unicast;
