/**
 * Gatun's Java API: closed process groups, quorum and the cluster's key-value map. Start at {@link org.gatun.Gatun}.
 *
 * <p>Three rules apply to all types in this package.
 * <ul>
 * <li><b>Threads:</b> every method is thread-safe unless documented otherwise. The listeners and watchers of one
 * {@link org.gatun.Gatun} are called by one thread at a time.
 * <li><b>Errors:</b> a failure throws a {@link org.gatun.GatunException}, which carries the error code that the C
 * libraries return. Misuse throws an {@link java.lang.IllegalStateException} or
 * {@link java.lang.IllegalArgumentException}. Expected conditions are return values: {@link org.gatun.Group#offer}
 * returns {@code false} under backpressure.
 * <li><b>Ownership:</b> a listener's arguments are either immutable or its own to keep, except for the segment of a
 * {@link org.gatun.SegmentListener}, which is valid only during the call. The caller may reuse a method's arguments once
 * the method has returned.
 * </ul>
 *
 * <p>Applications can be tested on the simulated cluster of {@code gatun-testkit}. Latency-critical applications can use
 * the low-level API in {@link org.gatun.client}.
 */
@NullMarked
package org.gatun;

import org.jspecify.annotations.NullMarked;
