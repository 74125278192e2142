/**
 * The IPC types that appear in the public client API: the address of an engine, error codes and ring ids. All other
 * packages of this module are internal.
 */
package org.gatun.ipc.api;
