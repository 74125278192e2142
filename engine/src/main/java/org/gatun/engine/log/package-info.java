/** Logging utilities for all parts of the engine. Depends on no other engine package and reads no clock. */
package org.gatun.engine.log;
