/**
 * The daemon: its entry point, agents and their threads, the wiring of all other packages, logging, signals and
 * scheduling.
 */
package org.gatun.engine.runtime;
