/**
 * The administration tools. Those with a corosync counterpart have the same options, output and exit statuses. Each
 * runs on the calling thread and queries the local engine through {@code org.gatun.client}.
 */
package org.gatun.tools.admin;
