/**
 * What the clients and the servers of a store share: the messages, the channel that carries them, the layout of reserved
 * keys and of backups, and the timing of a lease. It depends on neither role.
 */
@NullMarked
package org.gatun.coordination.wire;

import org.jspecify.annotations.NullMarked;
