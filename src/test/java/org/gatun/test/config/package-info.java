/** Compares Gatun's parsing of {@code corosync.conf} with that of C corosync. */
package org.gatun.test.config;
