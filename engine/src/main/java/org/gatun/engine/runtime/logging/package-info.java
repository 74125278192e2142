/**
 * The daemon's SLF4J backend. It writes messages in C corosync's format to standard error, files and syslog, as
 * configured in the {@code logging} section. A logger's name is its subsystem. Each output has its own writer thread.
 */
package org.gatun.engine.runtime.logging;
