/**
 * The implementation of {@code gatun metrics}, a Prometheus exporter and status page for the local engine. It runs as a
 * separate process and queries the engine over IPC for each scrape. Requests run on the HTTP server's threads, and the
 * server's lock guards shared state such as {@link org.gatun.tools.metrics.IpcCounterTotals}.
 */
package org.gatun.tools.metrics;
