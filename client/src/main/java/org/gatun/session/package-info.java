/**
 * Implements the interfaces of {@link org.gatun} with the clients of {@link org.gatun.client}. To run without sockets
 * or native code, start a {@link org.gatun.session.Session} with a {@link org.gatun.ipc.client.Connector} and an
 * {@link org.gatun.session.EventPoller}.
 */
package org.gatun.session;
