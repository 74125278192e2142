/** Parses {@code corosync.conf} and {@code uidgid.d} into cmap keys, and records the file and line of each key. */
package org.gatun.engine.config.parser;
