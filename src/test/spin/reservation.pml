/*
 * The parked token and its reservations, in a ring of N nodes that uses the sequence numbers 1 to MAX.
 *
 * Every run checks that a number has one originator, that a node's frames ascend, and that a new frame lies above all
 * that any node has delivered. One switch adds a scenario:
 *
 * -DRECOVERY  After a crash or partition at any moment, the nodes that move together deliver the same sequence. It has
 *             all their own messages, no FIFO gap, and whatever the sender of a message had delivered before it.
 * -DSAFE      No frame counts as safe, or is freed, before all members have it.
 * -DPROGRESS  If all frames and unicast snapshots in flight are lost and the losses then stop, every node has every
 *             frame after ROTATIONS rotations, and the token's aru shows it.
 *
 * With -DRELAY, an owner may also withhold a skip, and any node may learn it from the report of any node that has stored it. No
 * node may then take a message for a skip.
 *
 * Any frame or snapshot that was ever sent may arrive at any time, or never. That covers loss, duplication, reordering
 * and retransmission, so only PROGRESS needs the retransmit list. There is one token: token_seq rejects its duplicates.
 * A node that has crashed or left the operational state takes no more steps.
 *
 * The model allows more than the protocol. The representative reserves one number at a time, for any owner, which covers
 * every range and every list of owners. Tables are pruned by number, not by entry. Any frame may be a data frame, so a
 * fill between visits, or up to the first number of the final entry, is an optional send. A node delivers up to its aru.
 * Not modelled: requests for a reservation, flow control, the size of the receive window, wrap-around, timers, and the
 * membership protocol with its interrupted recoveries.
 *
 * -DBUG_UNPARK_AT_OLD_SEQ   unparking does not advance the token's seq to the frontier
 * -DBUG_PARK_EARLY          the representative parks although it lacks frames up to the token's seq
 * -DBUG_EXTEND_UNPRUNED     the representative extends an entry that remains from before the token was last unparked
 * -DBUG_NUMBER_BEFORE_FILL  a visitor numbers from the token without filling its reserved numbers first
 * -DBUG_NO_TABLE_IN_TOKEN   the token carries no snapshot
 * -DBUG_SEQ_NOT_RAISED      a visitor of a parked token leaves its seq unchanged
 * -DBUG_SAFE_ON_ARRIVAL     a frame counts as safe as soon as the arriving token's aru covers it
 * -DBUG_ARU_RULE_TWICE      a resumed visit applies the aru rule to the result of its first application
 * -DBUG_DELIVER_AFTER_GAP   recovery delivers the messages of departed members after a gap
 * -DBUG_REPORT_BEFORE_STORE an owner reports a number as skipped that it may still use
 * -DBUG_REPORT_GAPS         a node reports the numbers that it lacks as skipped
 */
#ifndef N
#define N 3
#endif
#ifndef MAX
#define MAX 3               /* at most 4 */
#endif
#define ROTATIONS 3
#define REP 0
#define NOBODY N
#define LOWER(a, b) ((a) < (b) -> (a) : (b))
#define HIGHER(a, b) ((a) > (b) -> (a) : (b))

/* A set of sequence numbers is a bit mask. */
#define ONLY(x) (1 << ((x) - 1))
#define UP_TO(x) ((1 << (x)) - 1)
#define HIGHEST(set) (((set) > 0) + ((set) > 1) + ((set) > 3) + ((set) > 7))
#define BEFORE_GAP(set) ((set) & ~((set) + 1))
#define IS_SUBSET(a, b) (((a) & ~(b)) == 0)

#define ARU(node) HIGHEST(BEFORE_GAP(window[node]))
#define UNUSED(node) (table[node] & owned[node] & ~window[node])
#define FRONTIER HIGHEST(table[REP] | window[REP])

typedef Token { byte at; bool held; bool parked; byte seq; byte aru; byte aruAddr = NOBODY; byte snapshot }

Token token;                /* travelling to token.at, or held there */
byte window[N];             /* the frames that each node has stored, including those that it has freed since */
byte table[N];              /* the reserved numbers that each node knows */
byte owned[N];              /* the owner of each number, as one set per node */
byte observed;              /* the node whose conclusions SAFE checks: any one */
byte passedAru, lastAru;    /* the token's aru when it last left that node, and when it last arrived there */
byte arrivedAru;            /* the aru and aru_addr with which a held token arrived */
byte arrivedAddr;
byte sent;                  /* observer: the numbers that have a frame */
byte withheld;              /* those of them that are skips which only reports carry, or the retransmissions of PROGRESS */
byte skipped[N];            /* the numbers that each node has stored as such skips */

/* Scratch variables, which carry nothing from one step to the next. */
hidden byte me, i, x, limit, requests, lossless, hops;
hidden byte group, lowAru, pool, ofMembers, frames, delivered, agreed;
hidden byte oneOriginator, ascending, aboveDelivered, safeEverywhere, freedEverywhere, allDelivered, allSafe;
hidden byte sameKind, sameSequence, selfDelivery, fifo, causal;

/* Stores frames and prunes the table. */
inline store(node, set) {
    window[node] = window[node] | set;
#ifdef BUG_EXTEND_UNPRUNED
    table[node] = (node == REP -> table[node] : table[node] & ~BEFORE_GAP(window[node]))
#else
    table[node] = table[node] & ~BEFORE_GAP(window[node])
#endif
}

/* Only the representative needs the numbers of other owners. Elsewhere they would just multiply the states. */
inline adopt(node, offered) {
    x = offered & owned[node];
    if :: node != REP && HIGHEST(x) > HIGHEST(table[node]) -> table[node] = x & ~BEFORE_GAP(window[node]) :: else fi
}

inline multicast(set) {
    for (i : 0 .. N - 1) { if :: i == me || lossless -> store(i, set) :: else fi }
}

/* Node me originates frame x. */
inline originate() {
    for (i : 0 .. N - 1) { sameKind = !(skipped[i] & ONLY(x)); assert(sameKind) }
    oneOriginator = !(sent & ONLY(x)); assert(oneOriginator);
    ascending = x > HIGHEST(owned[me] & window[me]); assert(ascending);
    for (i : 0 .. N - 1) { aboveDelivered = x > ARU(i); assert(aboveDelivered) }
    sent = sent | ONLY(x); owned[me] = owned[me] | ONLY(x);
    multicast(ONLY(x))
}

inline useLowestNumber() {
    x = UNUSED(me); x = HIGHEST(x & ~(x - 1)); originate()
}

inline fill() {
    limit = HIGHEST(window[me] | UP_TO(token.seq));
    do :: UNUSED(me) & UP_TO(limit) -> useLowestNumber() :: else -> break od
}

inline reserve(owner, extends) {
    x = (extends -> HIGHEST(table[REP]) : FRONTIER) + 1;
    oneOriginator = !(sent & ONLY(x)); assert(oneOriginator);
    table[REP] = table[REP] | ONLY(x); owned[owner] = owned[owner] | ONLY(x);
#ifdef SAFE
    adopt(owner, table[REP])
#endif
}

inline checkSafeAndFreed() {
#ifdef BUG_SAFE_ON_ARRIVAL
    passedAru = token.aru;
#endif
    for (i : 0 .. N - 1) {
        safeEverywhere = LOWER(passedAru, token.aru) <= ARU(i); assert(safeEverywhere);
        freedEverywhere = LOWER(lastAru, token.aru) <= ARU(i); assert(freedEverywhere)
    }
    lastAru = token.aru; passedAru = 0
}

/* Totem's rule. A resumed visit must start again from the values that arrived, or it could erase another node's aru. */
inline updateAru() {
#ifndef BUG_ARU_RULE_TWICE
    if
    :: token.held -> token.aru = arrivedAru; token.aruAddr = arrivedAddr
    :: else -> arrivedAru = token.aru; arrivedAddr = token.aruAddr
    fi;
#endif
    if
    :: ARU(me) < token.aru || token.aruAddr == me || token.aruAddr == NOBODY ->
        token.aru = ARU(me); token.aruAddr = (token.aru == token.seq -> NOBODY : me)
    :: else
    fi
}

#if defined(BUG_NUMBER_BEFORE_FILL)
#define FILLS(count) count == 0
#elif defined(SAFE)
#define FILLS(count) count > 0      /* SAFE has no snapshots: an owner may use a number at once, or as late as it can */
#else
#define FILLS(count) true
#endif

/* A visit that numbers count new messages. The representative then holds the token, and may resume its visit. */
inline visit(count) {
    me = token.at;
#ifdef SAFE
    if :: !token.held && me == observed -> checkSafeAndFreed() :: else fi;
#endif
    adopt(me, token.snapshot);
    if :: FILLS(count) -> fill() :: else fi;
    limit = token.seq + count;
    do :: token.seq < limit -> token.seq++; x = token.seq; originate() :: else -> break od;
#ifndef BUG_SEQ_NOT_RAISED
    token.seq = (token.parked -> HIGHER(token.seq, HIGHEST(window[me])) : token.seq);
#endif
#if defined(SAFE) || defined(PROGRESS)
    updateAru();
#endif
    if :: me == REP -> token.held = true :: else -> pass() fi
}

/* The snapshot drops the numbers of the nodes that it has visited, again to save states. */
inline pass() {
#if defined(SAFE)
    passedAru = (token.at == observed -> token.aru : passedAru);
#elif !defined(BUG_NO_TABLE_IN_TOKEN)
    token.snapshot = (token.held -> table[REP] : token.snapshot) & ~owned[token.at];
#endif
    arrivedAru = 0; arrivedAddr = 0;
    token.held = false; token.at = (token.at + 1) % N
}

/* From here on nothing is lost, no node sends new data, and the representative only passes the token. */
inline checkProgress() {
    lossless = true; requests = 0;
    for (hops : 1 .. ROTATIONS * N) {
        visit(0);
        frames = requests & window[me]; multicast(frames);
        requests = (requests | UP_TO(token.seq)) & ~window[me];
        if :: token.held -> pass() :: else fi
    }
    for (i : 0 .. N - 1) { allDelivered = ARU(i) == HIGHEST(sent); assert(allDelivered) }
    allSafe = token.aru == HIGHEST(sent); assert(allSafe);
    lossless = false
}

#define IS_MEMBER(node) (group & (1 << node))
#define FRAMES_OF(node) (owned[node] & sent)

/* The nodes in group form a transitional configuration. They exchange their frames above the lowest aru. */
inline checkRecovery() {
    lowAru = MAX; pool = 0; ofMembers = 0; agreed = 255;
    for (i : 0 .. N - 1) {
        if
        :: IS_MEMBER(i) -> lowAru = LOWER(lowAru, ARU(i)); pool = pool | window[i]; ofMembers = ofMembers | FRAMES_OF(i)
        :: else
        fi
    }
#ifdef BUG_DELIVER_AFTER_GAP
    ofMembers = sent;
#endif
    for (i : 0 .. N - 1) {
        if
        :: IS_MEMBER(i) ->
            frames = window[i] | pool & ~UP_TO(lowAru);
            delivered = BEFORE_GAP(frames) | frames & ofMembers;
            sameSequence = agreed == 255 || agreed == delivered; assert(sameSequence);
            selfDelivery = IS_SUBSET(FRAMES_OF(i), delivered); assert(selfDelivery);
            agreed = delivered
        :: else
        fi
    }
    /* What a sender has delivered by now, below its last delivered frame, includes what it had when it sent any. */
    for (i : 0 .. N - 1) {
        x = FRAMES_OF(i) & delivered; x = UP_TO(HIGHEST(x));
        fifo = IS_SUBSET(FRAMES_OF(i) & x, delivered); assert(fifo);
        causal = IS_SUBSET(BEFORE_GAP(window[i]) & x, delivered); assert(causal)
    }
}

#if defined(BUG_PARK_EARLY)
#define MAY_PARK true
#elif defined(SAFE) || defined(PROGRESS)
#define MAY_PARK token.aru == token.seq
#else
#define MAY_PARK ARU(REP) >= token.seq      /* follows from token.aru == token.seq, which this scenario does not track */
#endif

#if defined(BUG_REPORT_BEFORE_STORE)
#define REPORT(node) (node < N -> skipped[node % N] | UNUSED(node % N) & UP_TO(HIGHEST(window[node % N])) : 0)
#elif defined(BUG_REPORT_GAPS)
#define REPORT(node) (node < N -> skipped[node % N] | UP_TO(HIGHEST(window[node % N])) & ~window[node % N] : 0)
#else
#define REPORT(node) (node < N -> skipped[node % N] : 0)
#endif

#ifdef RELAY
#define LEARN(node, seq) \
    :: d_step { (REPORT(0) | REPORT(1) | REPORT(2) | REPORT(3)) & ~window[node] & ONLY(seq) -> \
        sameKind = !(sent & ~withheld & ONLY(seq)); assert(sameKind); \
        skipped[node] = skipped[node] | ONLY(seq); store(node, ONLY(seq)) }
#define WITHHOLD(node) \
    :: d_step { UNUSED(node) & UP_TO(HIGHEST(window[node])) -> \
        me = node; useLowestNumber(); withheld = withheld | ONLY(x); skipped[node] = skipped[node] | ONLY(x) }
#else
#define LEARN(node, seq)
#define WITHHOLD(node)
#endif

#define RECEIVE(node, seq) \
    :: d_step { sent & ~withheld & ~window[node] & ONLY(seq) -> store(node, ONLY(seq)) } \
    LEARN(node, seq) \
    :: d_step { table[REP] & owned[node] & ~table[node] & ONLY(seq) -> adopt(node, (table[REP] & UP_TO(seq))) }

#define STEPS_OF(node) \
    RECEIVE(node, 1) RECEIVE(node, 2) RECEIVE(node, 3) RECEIVE(node, 4) \
    WITHHOLD(node) \
    :: d_step { UNUSED(node) -> me = node; useLowestNumber(); skip } \
    :: d_step { token.parked && FRONTIER < MAX -> reserve(node, false) } \
    :: d_step { token.parked && table[REP] && HIGHEST(table[REP]) < MAX -> reserve(node, true) }

active proctype Ring() {
#ifdef SAFE
    select(observed : 0 .. N - 1);
#endif
    do
    STEPS_OF(0)
    STEPS_OF(1)
#if N > 2
    STEPS_OF(2)
#endif
#if N > 3
    STEPS_OF(3)
#endif
    :: d_step { visit(0) }
    :: d_step { !token.parked && token.seq + 1 <= MAX -> visit(1) }
    :: d_step { !token.parked && token.seq + 2 <= MAX -> visit(2) }
    :: d_step { token.held -> pass() }
    :: d_step { token.held && !token.parked && MAY_PARK -> token.parked = true }
#ifdef BUG_UNPARK_AT_OLD_SEQ
    :: d_step { token.held && token.parked -> token.parked = false }
#else
    :: d_step { token.held && token.parked -> token.seq = FRONTIER; token.parked = false }
#endif
#ifdef RECOVERY
    :: d_step { for (group : 1 .. (1 << N) - 1) { checkRecovery() } skip }
#endif
#ifdef PROGRESS
    :: d_step { checkProgress() } break
#endif
    od
}
