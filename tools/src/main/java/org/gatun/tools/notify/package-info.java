/**
 * The implementation of {@code gatun notifyd}, which monitors an engine and publishes its events as SNMP traps and
 * D-Bus signals.
 */
package org.gatun.tools.notify;
