/** The timer thread and the log that the clients and the servers of a store both use. */
@NullMarked
package org.gatun.coordination.runtime;

import org.jspecify.annotations.NullMarked;
