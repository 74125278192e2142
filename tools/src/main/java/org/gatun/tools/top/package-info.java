/**
 * The implementation of {@code gatun top}, which renders an engine and its ring as text and refreshes it in the
 * terminal. Not thread-safe.
 */
package org.gatun.tools.top;
