/**
 * Checks configuration files before they are applied: against the files of other nodes, the running engine, and the
 * ring's measured latency. Files are parsed by the engine's own code in {@code org.gatun.engine.config}.
 */
package org.gatun.tools.check;
