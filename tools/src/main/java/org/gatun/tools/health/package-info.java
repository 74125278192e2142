/** The rules by which the status, the metrics and the page judge the health of a cluster from a snapshot. */
package org.gatun.tools.health;
