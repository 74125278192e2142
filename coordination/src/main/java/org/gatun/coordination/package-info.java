/**
 * A replicated store with locks, leader election, maps and counters. Start at {@link org.gatun.coordination.Store}. The
 * rules of {@link org.gatun} for threads, errors and ownership apply.
 *
 * <p><b>This package is a preview.</b> Unlike {@link org.gatun}, its API can change in a minor version, with instructions in
 * the changelog. A store's protocol, directories and backups stay compatible within 1.x.
 */
@NullMarked
package org.gatun.coordination;

import org.jspecify.annotations.NullMarked;
