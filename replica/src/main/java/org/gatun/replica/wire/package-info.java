/**
 * The values that replicas exchange and store, and their encodings. These formats are frozen for 1.x; see section 9 of {@code
 * docs/PROTOCOL.md}.
 */
package org.gatun.replica.wire;
