/**
 * Implements the interfaces of {@link org.gatun} on top of {@link org.gatun.session.EnginePort} and the ports that it
 * opens. {@link org.gatun.session.library} implements these ports for real engines, and tests provide in-memory ones.
 */
package org.gatun.session;
