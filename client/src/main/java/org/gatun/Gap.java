package org.gatun;

import java.time.Duration;

/**
 * A period in which this process was disconnected from its group. It may have missed any message sent between the
 * previous view and the view that reports the gap. Immutable.
 *
 * @param duration how long this process was out of the group, measured locally
 * @param unconfirmed the number of its most recently sent messages that had not been delivered back to it; other
 *     members may have received some of them, in order
 */
public record Gap(Duration duration, long unconfirmed) {
    @Override
    public String toString() {
        return "a gap of " + duration.toMillis() + " ms with " + unconfirmed + " sent messages unconfirmed";
    }
}
