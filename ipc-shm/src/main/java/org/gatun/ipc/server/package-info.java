/**
 * The server side of IPC: accepts and authenticates clients, dispatches requests, queues events and enforces quotas.
 */
package org.gatun.ipc.server;
