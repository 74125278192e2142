/**
 * Implements the interfaces of {@link org.gatun} with the clients of {@link org.gatun.client}. To run without sockets
 * or native code, start a {@link org.gatun.impl.DefaultGatun} with a {@link org.gatun.ipc.client.Connector} and an
 * {@link org.gatun.impl.EventPoller}.
 */
package org.gatun.impl;
