/** The interfaces through which {@code gatun-replica} plugs into this library. Applications do not use them. */
@NullMarked
package org.gatun.spi;

import org.jspecify.annotations.NullMarked;
