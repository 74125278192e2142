/**
 * The interfaces through which the Totem protocol core sends frames, stores state and reports events. This package and
 * its subpackages use no I/O, threads, clock or logging framework.
 */
package org.gatun.engine.totem;
