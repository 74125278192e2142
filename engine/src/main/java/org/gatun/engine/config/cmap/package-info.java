/** The configuration map (cmap): typed keys and values, counters, read-only prefixes and change tracking. */
package org.gatun.engine.config.cmap;
