/**
 * The client of a store: it chooses a server, repeats calls, and renews sessions. It contains no server.
 */
@NullMarked
package org.gatun.coordination.client;

import org.jspecify.annotations.NullMarked;
