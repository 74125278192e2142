package org.gatun;

import java.time.Duration;

/**
 * What a process may have missed of its group: everything that was sent between the view before and the one with the
 * gap. Immutable.
 *
 * @param duration how long this process was out of the group, as it saw it
 * @param unconfirmed how many of its own last messages had not come back to it: the others may have got some of them,
 *     in order
 */
public record Gap(Duration duration, long unconfirmed) {
    @Override
    public String toString() {
        return "a gap of " + duration.toMillis() + " ms with " + unconfirmed + " sent messages unconfirmed";
    }
}
