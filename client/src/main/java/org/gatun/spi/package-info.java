/**
 * The interfaces through which {@code gatun-replica}, {@code gatun-coordination} and the test kit plug into this library.
 * They are not public API, and can change in any release.
 */
@NullMarked
package org.gatun.spi;

import org.jspecify.annotations.NullMarked;
