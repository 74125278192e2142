/**
 * Validates a parsed {@code corosync.conf}, resolves its addresses and builds the typed settings, at startup and on a
 * reload.
 */
package org.gatun.engine.config;
