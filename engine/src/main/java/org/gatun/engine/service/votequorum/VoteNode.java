package org.gatun.engine.service.votequorum;

/** The votequorum state of a node seen since startup, or of the quorum device (node id 0). */
final class VoteNode {
    static final int MEMBER = 1;
    static final int DEAD = 2;
    static final int LEAVING = 3;

    static final int FLAG_QUORATE = 1;
    static final int FLAG_LEAVING = 2;
    static final int FLAG_WFA_STATUS = 4;
    static final int FLAG_FIRST = 8;
    static final int FLAG_QDEVICE_REGISTERED = 16;
    static final int FLAG_QDEVICE_ALIVE = 32;
    static final int FLAG_QDEVICE_CAST_VOTE = 64;
    static final int FLAG_QDEVICE_MASTER_WINS = 128;
    static final int FLAG_QDEVICE_EXTRA_INFO = 256;
    static final int FLAGS_OF_QDEVICE = FLAG_QDEVICE_REGISTERED
            | FLAG_QDEVICE_ALIVE
            | FLAG_QDEVICE_CAST_VOTE
            | FLAG_QDEVICE_MASTER_WINS
            | FLAG_QDEVICE_EXTRA_INFO;

    final int id;
    int state;
    int votes;
    int expectedVotes;
    int flags;

    VoteNode(final int id) {
        this.id = id;
    }

    boolean is(final int flag) {
        return (flags & flag) != 0;
    }

    void set(final int flag) {
        flags |= flag;
    }

    void clear(final int flag) {
        flags &= ~flag;
    }

    void assign(final int flag, final boolean isSet) {
        flags = isSet ? flags | flag : flags & ~flag;
    }
}
