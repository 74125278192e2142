/** The interfaces between the engine and its network transports. Each transport has its own subpackage. */
package org.gatun.engine.transport;
