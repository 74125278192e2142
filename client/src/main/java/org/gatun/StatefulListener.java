package org.gatun;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Optional;

/**
 * A listener whose state follows from its group's messages, and which the library transfers between the members. A member that joins,
 * reconnects or returns from a minority gets the state as of one position in the order, and then exactly the messages and views after
 * it. If no member of a quorate partition has a state, that of a new listener becomes the first.
 *
 * <p>All members of the group must have such a listener, and keep taking events. Messages have at most 1,047,552 bytes. An exception
 * from any method but {@link #snapshot} closes the group, also with caller polling. The same class can be a {@link SegmentListener}.
 */
public interface StatefulListener extends GroupListener {
    /** Writes the whole state. If this throws on all members, the group of the one that has asked for it is closed. */
    void snapshot(OutputStream out) throws IOException;

    /** Replaces {@link #snapshot} for a large state, like {@link StateMachine#captureSnapshot}: another thread runs the result. */
    default Optional<StateMachine.SnapshotWriter> captureSnapshot() {
        return Optional.empty();
    }

    /** Replaces the whole state by what {@link #snapshot} has written on another member. {@link #onQuorum} then reports the view at that position. */
    void restore(InputStream in) throws IOException;

    /** Called when this member has the group's state, with the present view. From then on, it gets each event at once. */
    default void onSynchronized(final View view) {}

    /** Called when the state may be outdated, as after a return from a minority or the loss of the engine. Events wait until it is not. */
    default void onUnsynchronized() {}
}
