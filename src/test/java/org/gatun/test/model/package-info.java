/** Model checking of the protocol designs in {@code src/test/spin}. */
package org.gatun.test.model;
