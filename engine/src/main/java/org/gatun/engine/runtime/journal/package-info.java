/** Records the journal of a running engine, and saves it. */
package org.gatun.engine.runtime.journal;
