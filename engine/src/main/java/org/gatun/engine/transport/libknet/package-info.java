/**
 * {@code transport: knet} through libknet, which handles links, encryption and compression on its own threads. The ring
 * thread sends and receives frames through one socket. libknet's threads call back only to route messages and to queue
 * notifications.
 */
package org.gatun.engine.transport.libknet;
