/**
 * The tools that have a corosync counterpart, with the same options, output and exit statuses. Each queries the local
 * engine through {@code org.gatun.client}.
 */
package org.gatun.tools.corosync;
