package org.gatun.tools.sam;

import org.gatun.natives.linux.Signals;

/**
 * The state that is carried over from one run of the supervised program to the next.
 *
 * @param data the data that the program has stored
 * @param warnSignal the number of the warning signal
 * @param keys the program's cmap keys, or {@code null} if there are none
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
record SamRestartState(byte[] data, int warnSignal, SamKeys keys) {
    /** The state before the first run. */
    static final SamRestartState EMPTY = new SamRestartState(new byte[0], Signals.SIGTERM, null);

    /** Deletes the cmap keys and closes their connection, for when there will be no next run. */
    void discard() {
        if (keys != null) {
            keys.delete();
            keys.close();
        }
    }
}
