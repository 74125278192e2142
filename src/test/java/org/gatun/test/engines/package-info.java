/**
 * Test fixtures that run Gatun and C corosync on virtual hosts behind one interface: clusters of any mix, their
 * configuration, and client programs that record what a CPG group delivers.
 */
package org.gatun.test.engines;
