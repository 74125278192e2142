/**
 * The resource monitoring service: polls memory use and load if a limit is configured, and reports in cmap keys when
 * the limit is exceeded.
 */
package org.gatun.engine.service.mon;
