/** Assembles an engine from its transport, ring, services and IPC server, for the daemon or inside an application. */
package org.gatun.engine.runtime;
