/** The Totem process group layer: packing, fragmentation, reassembly and send queue levels. */
package org.gatun.engine.totem.pg;
