/** The text and JSON forms of a cluster's status, and its recent membership changes. */
package org.gatun.tools.status;
