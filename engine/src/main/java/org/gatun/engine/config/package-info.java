/** The {@code corosync.conf} parser, the typed and validated settings, and the shared configuration map (cmap). */
package org.gatun.engine.config;
