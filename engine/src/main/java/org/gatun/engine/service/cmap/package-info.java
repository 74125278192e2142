/**
 * The cmap service: client access to the configuration and statistics maps, and the exchange of configuration versions
 * between nodes.
 */
package org.gatun.engine.service.cmap;
