package org.gatun.engine.journal;

import java.util.List;
import java.util.OptionalInt;
import org.gatun.engine.config.model.KnetLink;

/**
 * One observation of one node. Each kind is a record. For readers that compare entries of several kinds, a part that a kind
 * lacks is empty. Tools only quote {@link #text}, so its wording may change. Immutable.
 */
public sealed interface JournalEntry {
    /** The engine started. */
    record Start(Stamp stamp) implements JournalEntry {}

    /** A ring was formed. The entry is replaced until a ring has finished its synchronisation. */
    record Formed(Stamp stamp, MembershipChange membership, Interruption interruption, QuorumChange quorum)
            implements JournalEntry {}

    /** The votes changed within a ring. The text says how. */
    record Votes(Stamp stamp, QuorumChange quorum, String text) implements JournalEntry {}

    /** Delivery resumed after a long time, without a new ring. */
    record Stall(Stamp stamp, Interruption interruption) implements JournalEntry {}

    /** Links to members have changed their state, or other links to them are in use. */
    record Link(Stamp stamp, LinkChange links) implements JournalEntry {}

    /** The configuration was reloaded. The text has its version, if any. */
    record Reload(Stamp stamp, String text) implements JournalEntry {}

    /** A reload was refused. The text is the reason. */
    record Refusal(Stamp stamp, String text) implements JournalEntry {}

    /** The engine exited. The text is the reason. */
    record Exit(Stamp stamp, Interruption interruption, String text) implements JournalEntry {}

    /** Another node has left the ring. The text is the reason. */
    record PeerExit(Stamp stamp, OptionalInt node, String text) implements JournalEntry {}

    /** The last saved state of an engine that recorded no exit. It may have run for any time after that. */
    record Crash(Stamp stamp, Interruption interruption) implements JournalEntry {}

    /** A node was renamed or removed. The text is the name that it had until then. */
    record FormerName(Stamp stamp, OptionalInt node, String text) implements JournalEntry {}

    /** Earlier entries could not be read. The text is the reason. */
    record Damage(Stamp stamp, String text) implements JournalEntry {}

    /** The present state of a running engine, always last. The text says why the journal cannot be saved. */
    record Now(Stamp stamp, Interruption interruption, String text) implements JournalEntry {}

    /** The last saved state of an engine, always last. */
    record Saved(Stamp stamp, Interruption interruption) implements JournalEntry {}

    Stamp stamp();

    default MembershipChange membership() {
        return MembershipChange.NONE;
    }

    default Interruption interruption() {
        return Interruption.NONE;
    }

    default LinkChange links() {
        return LinkChange.NONE;
    }

    default QuorumChange quorum() {
        return QuorumChange.NONE;
    }

    /** Returns the other node that the entry is about. */
    default OptionalInt node() {
        return OptionalInt.empty();
    }

    default String text() {
        return "";
    }

    /** Returns the links to members that have just gone down, or that were down during an interruption. */
    default List<KnetLink> downLinks() {
        return this instanceof Link ? links().down() : interruption().downLinks();
    }

    /** Returns the milliseconds since an earlier entry, at least 0. A step of the clock counts only between runs. */
    default long msSince(final JournalEntry earlier) {
        return this instanceof Start
                ? Math.max(0, stamp().atMs() - earlier.stamp().atMs())
                : stamp().msSince(earlier.stamp());
    }
}
