/**
 * Injects failures into native calls, one at a time, from engine startup to shutdown, and checks the effect on the
 * engine and its ring.
 */
package org.gatun.test.faults;
