/**
 * Implements a session's ports with the classes of {@link org.gatun.client}, for an engine in this or another process.
 */
package org.gatun.session.library;
