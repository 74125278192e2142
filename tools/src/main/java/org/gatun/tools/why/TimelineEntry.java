package org.gatun.tools.why;

import java.time.Instant;
import java.util.Set;
import org.gatun.engine.totem.RingId;

/**
 * A human-readable explanation of one membership change.
 *
 * @param at when the new ring was installed, by the clock of one of its members
 * @param involvedNodes the nodes that joined, left or contributed to the change
 * @param text the explanation, in complete sentences
 */
public record TimelineEntry(RingId ring, Instant at, Set<Integer> involvedNodes, String text) {}
