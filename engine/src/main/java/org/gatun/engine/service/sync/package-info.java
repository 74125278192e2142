/** Synchronisation of service state after each configuration change. Confined to the service thread. */
package org.gatun.engine.service.sync;
