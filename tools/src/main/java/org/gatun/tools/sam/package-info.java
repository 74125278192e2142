/**
 * The process supervisor of {@code gatun sam}. It is a single-threaded event loop that receives all inputs as
 * {@link org.gatun.tools.sam.SamInstance.Event} objects.
 */
package org.gatun.tools.sam;
