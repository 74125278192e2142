/** The kernel settings that affect latency, as inspected and applied by {@code gatun tune}. Not thread-safe. */
package org.gatun.tools.tune;
