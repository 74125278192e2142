/**
 * The watchdog service: keeps the host's watchdog device alive while the supervised resources are healthy, and runs
 * their recovery action, such as a reboot, when they fail.
 */
package org.gatun.engine.service.wd;
