/**
 * A replicated store with locks, leader election, maps and counters. Start at {@link org.gatun.coordination.Store}. The
 * rules of {@link org.gatun} for threads, errors and ownership apply.
 */
@NullMarked
package org.gatun.coordination;

import org.jspecify.annotations.NullMarked;
