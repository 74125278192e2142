/** The TAP device of the {@code nozzle} section, shared by both knet implementations. */
package org.gatun.engine.transport.nozzle;
