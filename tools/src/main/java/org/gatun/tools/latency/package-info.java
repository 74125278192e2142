/** Measures the latency of messages through a running ring, for {@code gatun latency}, {@code advise} and {@code demo}. */
package org.gatun.tools.latency;
