/**
 * The {@code gatund} process: its entry point, options, pid file, systemd notifications, thread watchdog and black box.
 */
package org.gatun.engine.runtime.daemon;
