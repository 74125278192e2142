/*
 * One message that node 0 has numbered without a rotating token, in a ring of N nodes with one vote each.
 *
 * At any time and in any order, the adversary may deliver the message or an acknowledgement, let a majority evict the
 * sender, end the sender's ring, form any new ring with the sender, and complete or interrupt its synchronisation.
 *
 * Checked: if a majority continues without the message, the sender's client does not get it while it believes in a quorum.
 *
 * Assumptions: there is no quorum device, no node restarts, and a member that has the message also has all earlier ones.
 * The members of a majority report it together. A ring of the sender alone synchronises before it admits another node. Not
 * modelled: the release of the message by a whole token rotation, which is C corosync's rule.
 *
 * -DBUG_TOO_FEW_WITNESSES    the sender waits for one member less than a majority needs
 * -DBUG_EVENTS_NOT_HELD      the client gets the message when the next ring is installed
 * -DBUG_MERGE_AT_ONCE        the sender never forms a ring of its own first
 * -DBUG_MERGE_WITH_MINORITY  it does so only if a majority of the nodes have reported a quorum without it
 */
#ifndef N
#define N 3                 /* at most 5 */
#endif

/* A set of nodes is a bit mask. */
#define SENDER 1
#define ALL ((1 << N) - 1)
#define SIZE(set) (((set) & 1) + ((set) >> 1 & 1) + ((set) >> 2 & 1) + ((set) >> 3 & 1) + ((set) >> 4 & 1))
#define IS_MAJORITY(set) (2 * SIZE(set) > N)
#ifdef BUG_TOO_FEW_WITNESSES
#define WITNESS_COUNT (N / 2 - 1)
#else
#define WITNESS_COUNT (N / 2)
#endif
#define WITNESSES (ALL & ~(ALL >> WITNESS_COUNT))

mtype = { OLD_RING, GATHER, SYNCHRONISING, WITHDRAWN, WORKING };
mtype state = OLD_RING;
byte members = ALL;         /* of the sender's installed ring */
byte stored = SENDER;       /* the nodes that have the message */
byte acknowledged;
byte movedOn;               /* the nodes that have installed a ring without the sender */
byte evictors;              /* those of them that have reported a majority without it */
bool isRecovered;           /* the sender has installed a later ring, and so has queued or delivered the message */
bool quorate = true;        /* what the sender has reported last */
bool isDelivered;

bool isCompleted;           /* observer: the client has taken the message for a completed write */
bool isDiscarded;           /* observer: a majority has continued without it */
byte chosen;

inline deliver() {
    isCompleted = isCompleted || !isDelivered && quorate; isDelivered = true
}

/* The members that come from the same ring exchange their messages. */
inline install(ring) {
    if
    :: !isRecovered ->
        stored = stored | ring & ~movedOn; isRecovered = true;
#ifdef BUG_EVENTS_NOT_HELD
        deliver()
#else
        if :: IS_MAJORITY(ring & ~movedOn) -> deliver() :: else fi
#endif
    :: else
    fi;
    members = ring
}

#if defined(BUG_MERGE_AT_ONCE)
#define SHOWS_EVICTION(ring) false
#elif defined(BUG_MERGE_WITH_MINORITY)
#define SHOWS_EVICTION(ring) IS_MAJORITY(ring & evictors)
#else
#define SHOWS_EVICTION(ring) (ring & evictors)
#endif

active proctype Adversary() {
    do
    :: atomic {
        select (chosen : 1 .. ALL);
        if
        :: !(chosen & movedOn) -> stored = stored | chosen
        :: state == OLD_RING && !(chosen & ~stored) && !(chosen & movedOn) ->
            acknowledged = acknowledged | chosen;
            if :: !(WITNESSES & ~acknowledged) -> deliver() :: else fi
        /* Any nodes may leave the sender, which interrupts a synchronisation with them. */
        :: !(chosen & SENDER) && state != WORKING ->
            isDiscarded = isDiscarded || IS_MAJORITY(chosen) && !(chosen & stored);
            evictors = evictors | (IS_MAJORITY(chosen) -> chosen : 0);
            movedOn = movedOn | chosen;
            if :: state == SYNCHRONISING && chosen & members -> state = GATHER :: else fi
        :: state == OLD_RING -> state = GATHER
        :: state == GATHER && chosen & SENDER ->
            if
            :: !isDelivered && SHOWS_EVICTION(chosen) -> install(SENDER); state = WITHDRAWN
            :: else -> install(chosen); state = SYNCHRONISING
            fi
        :: state == SYNCHRONISING -> state = GATHER
        :: state == WITHDRAWN || state == SYNCHRONISING -> quorate = IS_MAJORITY(members); deliver(); state = WORKING
        :: skip
        fi;
        chosen = 0;
        assert(!(isCompleted && isDiscarded)) }
    od
}
