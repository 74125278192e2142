/**
 * Periodic snapshots of a Gatun or C corosync engine and its ring, for the metrics, the status page and
 * {@code gatun top}. Depends on the client library and the engine's key names.
 */
package org.gatun.tools.observe;
