/** The statistics map: live values that clients read through cmap. Confined to the ring thread. */
package org.gatun.engine.service.stats;
