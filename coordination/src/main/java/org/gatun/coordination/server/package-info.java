/**
 * The server of a store: the replicated state, and the execution of calls on it. It contains no client.
 */
@NullMarked
package org.gatun.coordination.server;

import org.jspecify.annotations.NullMarked;
