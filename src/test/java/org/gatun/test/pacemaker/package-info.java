/** Tests of unmodified pacemaker on rings of Gatun and C corosync nodes. */
package org.gatun.test.pacemaker;
