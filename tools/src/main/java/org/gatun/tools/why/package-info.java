/**
 * The implementation of {@code gatun why}, which merges the histories of all members in ring order and explains each
 * membership change.
 */
package org.gatun.tools.why;
