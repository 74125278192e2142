/** Runs a complete engine inside an application's process; see {@link org.gatun.embedded.GatunEngine}. */
@NullMarked
package org.gatun.embedded;

import org.jspecify.annotations.NullMarked;
