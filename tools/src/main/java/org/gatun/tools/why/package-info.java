/** The implementation of {@code gatun why}, which merges the journals of all members and explains each outage. */
package org.gatun.tools.why;
