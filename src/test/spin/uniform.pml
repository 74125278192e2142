/*
 * Uniform delivery in a quorate ring of N nodes with one vote each, and MAX sequence numbers.
 *
 * Each number is a message of any node, a skip, or unused, and any set of nodes receives its frame. Then any groups of
 * nodes recover, in any order and any number of times. In each recovery, any members install the ring and the others abort.
 * A node that has freed a recovered frame keeps its message in either case.
 *
 * Checked:
 *   uniform  if a client gets a message while its node reports quorum, the nodes that deliver the message form a quorum,
 *            and the others do not
 *   fifo     a node delivers a message only after all earlier ones of its sender
 *   causal   and only after all that its sender had delivered
 *   same     the members of a transitional configuration that install the ring deliver the same messages
 *
 * Assumptions: no node restarts. A node that has committed to a new ring takes no more frames from the old one, except by
 * recovery. If one member installs a ring, all others have received the recovered frames.
 *
 * Reductions, none of which hides an error:
 * - A frame depends only on lower numbers, and recovery tells an operational node nothing. So the numbers are used in
 *   ascending order, and before all recoveries. That covers every reordering.
 * - What a node holds, it holds for good. So all nodes know at once what any node could learn from an acknowledgement, from
 *   another node's delivery or from the token's aru, and they deliver all that they may. A node that knows less waits longer.
 * - Of nodes that do not differ yet, the lower ones are chosen first.
 *
 * -DBUG_TOO_FEW_HOLDERS        a node waits for one holder less than a quorum
 * -DBUG_ONLY_SENDER_WAITS      the other nodes deliver a message as soon as they have all lower numbers
 * -DBUG_ACK_WITHOUT_DEPENDENCY a node acknowledges each frame that it has
 * -DBUG_NO_PREVIOUS            the dependency ignores the sender's previous message
 * -DBUG_NO_DELIVERED           the dependency ignores what the sender has delivered
 * -DBUG_DROP_AFTER_GAP         recovery ignores the dependency, and drops a departed node's messages after a gap
 * -DBUG_DELIVER_AFTER_GAP      recovery delivers all messages after a gap
 * -DBUG_NOT_KEPT               a node that aborts a recovery drops the recovered frames
 * -DBUG_NOT_OWED               it keeps them, but marks none as owed
 * -DBUG_OWED_NOT_MERGED        a node ignores the owed mark on a recovered frame that it already has
 * -DBUG_EVENTS_NOT_HELD        a group without quorum passes all messages to its clients when it installs the ring
 * -DBUG_MERGE_AT_ONCE          a node that holds events reports no loss of quorum when it merges
 * -DBUG_PROOF_WITHOUT_INSTALL  an aborted recovery of a quorum counts as proof although no member has installed the ring
 * -DBUG_STALE_PROOF            the proof also covers the frames that a node keeps from a later recovery
 *
 * -DHALF_IS_QUORATE lets half of the nodes report quorum, as two_node does. Uniform delivery then fails,
 * although a node still waits for a majority of holders.
 *
 * -DMERGES replaces the recoveries, and checks when nodes that hold events may pass them on with quorum. The last
 * DOWN nodes are not in the first ring. Any nodes restart, and any nodes form a ring, whose synchronisation may be
 * interrupted. No recovery is aborted. Checked:
 *   latest    a node passes deferred events to its clients with quorum only in the first quorate ring after theirs, and only if
 *             it has delivered every message that any client has got with quorum. A message or ring is excused if
 *             any node that knew it has restarted. A ring of restarted nodes does not count unless it has a write.
 *   together  no node reports a loss of quorum in a merge if there has been no later quorate ring, and either its group and the
 *             restarted members are a quorum, or the other members of the first ring are not
 *
 * -DBUG_IGNORE_LATER_RING      a node keeps its quorum although a newcomer knows of a later quorate ring
 * -DBUG_IGNORE_DEPARTED        or although the departed members can have delivered messages without it
 * -DBUG_IGNORE_RIVAL           or although a newcomer has other unconfirmed messages of the same ring
 * -DBUG_RESTART_NOT_A_CRASH    a restarted member counts as departed
 * -DBUG_UNUSED_WITH_SURVIVOR   a restarted node also ignores a ring without a write that it shares with a survivor
 * -DNO_EXCUSE                  shows what a restart can lose, or a device that changes sides
 *
 * The rule for a quorum device holds here, but the engine does not use it: docs/PROTOCOL.md, 2.1, says why.
 * -DFFSPLIT and -DLMS add a quorum device with 1 and N - 1 votes. A node then waits for all members. The device may grant or
 * refuse its vote to each ring that it can make quorate, which covers every tie breaker, heuristic and timeout. A paused node
 * is one that stays in its ring while the others form any number of rings. The checks change:
 *   uniform   the nodes that lack the message are no quorum even with the device. Held events are left to -DMERGES.
 *   kept      each member delivers what a client has got before the ring ended, whichever nodes restart. The first later
 *             quorate ring with such a member has all that any client has got with quorum, unless a restart excuses it.
 *   latest    a ring is also excused once the device has chosen a ring in which no node knows of it
 *   together  a group may also yield to one that waits for the device
 *   survivor  the only group that waits for the device reports no loss of quorum, unless the others are or have had a quorum
 *
 * -DBUG_MAJORITY_HOLDS         a node waits only for a majority of the nodes
 * -DBUG_STALE_VOTE             a group counts on the device's vote before it is cast for the new ring
 * -DBUG_FIRST_YIELDS           a group that waits for the device yields to a member that returns
 * -DBUG_DEPARTED_HAVE_DEVICE   a node counts the device's votes for the departed members
 */
#ifndef N
#define N 3                 /* at most 5 */
#endif
#ifndef MAX
#define MAX 3               /* at most 7 */
#endif
#ifndef DOWN
#define DOWN 0
#endif

/* Sets of nodes and sets of sequence numbers are bit masks. Both count from 0. */
#define BIT(i) (1 << (i))
#define HAS(set, i) ((set) >> (i) & 1)
#define BELOW(i) (BIT(i) - 1)
#define IS_SUBSET(set, of) (!((set) & ~(of)))
#define UP_TO_ARU(set) ((set) & ~((set) + 1))
#define ALL BELOW(N - DOWN) /* the members of the first ring */
#define SIZE(set) (HAS(set, 0) + HAS(set, 1) + HAS(set, 2) + HAS(set, 3) + HAS(set, 4))
#if defined(FFSPLIT)
#define DEVICE 1
#elif defined(LMS)
#define DEVICE (N - 1)
#else
#define DEVICE 0
#endif
#define IS_MAJORITY(count) (2 * (count) > N + DEVICE)
#if DEVICE && !defined(BUG_MAJORITY_HOLDS)
#define ARE_ENOUGH_HOLDERS(count) ((count) >= N - DOWN)
#else
#define ARE_ENOUGH_HOLDERS(count) (2 * (count) > N)
#endif
#ifdef HALF_IS_QUORATE
#define IS_QUORATE(count) (2 * (count) >= N)
#else
#define IS_QUORATE(count) IS_MAJORITY(count)
#endif

byte messages;              /* the numbers that are neither skipped nor unused */
byte sender[MAX];
byte dependency[MAX];       /* the numbers up to the one that the frame names */
byte frames[N];
byte owed[N];
byte proven;                /* the messages that are known to be held by a quorum */
byte remaining = ALL;       /* the nodes that have not installed a later ring */
#ifdef BUG_STALE_PROOF
byte provers;
#endif

byte seen[MAX];             /* observer: the messages that the sender had delivered */
byte completed;             /* observer: the messages that a client has got while its node reported quorum */
byte deliveries[MAX];       /* observer: how many nodes have installed a later ring, and delivered the message */

/* These are zero between two steps. */
byte seq, node, group, installers, result;
byte distinct = 1;          /* the nodes that differ from their predecessor */

hidden byte n, s, t, count, united, marks, first, fifo, causal, same, uniform;

#ifdef BUG_ACK_WITHOUT_DEPENDENCY
#define HOLDS(i, m) HAS(frames[i], m)
#else
#define HOLDS(i, m) (HAS(frames[i], m) && (sender[m] == i || HAS(owed[i], m) || IS_SUBSET(dependency[m], frames[i])))
#endif

/* Sets the result to the numbers that an operational node may deliver. */
inline deliverable(i) {
    result = 0;
    for (s : 0 .. MAX - 1) {
#ifdef BUG_ONLY_SENDER_WAITS
        result = result | (HAS(messages & ~proven, s) && sender[s] == i -> 0 : frames[i] & BIT(s))
#else
        result = result | (HAS(messages & ~proven, s) -> 0 : frames[i] & BIT(s))
#endif
    }
    result = UP_TO_ARU(result)
}

/* The node originates a message, after it has delivered the numbers in the result. */
inline originate() {
    sender[seq] = node; seen[seq] = result & messages;
#ifndef BUG_NO_DELIVERED
    dependency[seq] = result;
#endif
#ifndef BUG_NO_PREVIOUS
    for (s : 0 .. seq - 1) {
        dependency[seq] = dependency[seq] | (HAS(messages, s) && sender[s] == node -> BELOW(s + 1) : 0)
    }
#endif
    distinct = distinct | BIT(node + 1)
}

/* The group receives the frame. Its holders acknowledge it, and all nodes deliver what they may. */
inline receive() {
    distinct = distinct | group ^ group << 1;
    count = 0;
    for (n : 0 .. N - 1) { frames[n] = frames[n] | HAS(group, n) << seq; count = count + HOLDS(n, seq) }
#ifdef BUG_TOO_FEW_HOLDERS
    count++;
#endif
    proven = proven | (ARE_ENOUGH_HOLDERS(count) -> messages & BIT(seq) : 0);
    for (n : 0 .. N - 1) { deliverable(n); completed = completed | result & messages }
}

/* Collects the frames and owed marks that the group retransmits. */
inline unite() {
    united = 0; marks = 0;
    for (n : 0 .. N - 1) {
        if :: HAS(group, n) -> united = united | frames[n]; marks = marks | owed[n] :: else fi
    }
}

inline unpack(i) {
#ifdef BUG_OWED_NOT_MERGED
    owed[i] = (owed[i] | marks & ~frames[i]) & ~UP_TO_ARU(united);
#else
    owed[i] = marks & ~UP_TO_ARU(united);
#endif
    frames[i] = united
}

inline prove(i) {
    for (s : 0 .. MAX - 1) { proven = proven | (HOLDS(i, s) -> messages & BIT(s) : 0) }
}

/* The node aborts the recovery after it has received all frames. */
inline keep(i) {
#ifndef BUG_NOT_KEPT
    unpack(i);
#endif
#if !defined(BUG_NOT_KEPT) && !defined(BUG_NOT_OWED)
    for (s : 0 .. MAX - 1) {
        owed[i] = owed[i] | (HAS(group, sender[s]) -> messages & united & ~UP_TO_ARU(united) & BIT(s) : 0)
    }
#endif
    /* A commit token may show that a member has installed the ring. */
    if
#if defined(BUG_PROOF_WITHOUT_INSTALL)
    :: IS_MAJORITY(SIZE(group)) -> prove(i)
#elif defined(BUG_STALE_PROOF)
    :: IS_MAJORITY(SIZE(group)) && installers || HAS(provers, i) -> prove(i); provers = provers | BIT(i)
#else
    :: IS_MAJORITY(SIZE(group)) && installers -> prove(i)
#endif
    :: else
    fi
}

#if defined(BUG_DROP_AFTER_GAP)
#define MAY_FOLLOW_GAP(m) false
#elif defined(BUG_DELIVER_AFTER_GAP)
#define MAY_FOLLOW_GAP(m) true
#else
#define MAY_FOLLOW_GAP(m) IS_SUBSET(dependency[m], united)
#endif

/*
 * Whether a node that holds events can report quorum next. It reports the ring of its group, or that of a part if the
 * synchronisation is interrupted. Before a ring with newcomers it reports the loss; -DMERGES refines that.
 */
#ifdef BUG_STALE_VOTE
#define KEEPS_QUORUM IS_MAJORITY(SIZE(group) + DEVICE)
#else
#define KEEPS_QUORUM IS_MAJORITY(SIZE(group))
#endif
#if defined(BUG_EVENTS_NOT_HELD)
#define HOLDS_EVENTS false
#else
#define HOLDS_EVENTS (!KEEPS_QUORUM && !IS_SUBSET(result, proven))
#endif
#ifdef BUG_MERGE_AT_ONCE
#define MAY_REPORT_QUORUM IS_QUORATE(N)
#else
#define MAY_REPORT_QUORUM IS_QUORATE(SIZE(group))
#endif

inline install(i) {
    unpack(i);
    result = UP_TO_ARU(united) | owed[i];
    for (s : 0 .. MAX - 1) { result = result | (HAS(group, sender[s]) || MAY_FOLLOW_GAP(s) -> united & BIT(s) : 0) }
    result = result & messages;
    completed = completed | (!HOLDS_EVENTS || MAY_REPORT_QUORUM -> result : 0);
    fifo = true; causal = true;
    for (s : 0 .. MAX - 1) {
        if
        :: HAS(result, s) ->
            deliveries[s]++;
            causal = causal && IS_SUBSET(seen[s], result);
            for (t : 0 .. s - 1) { fifo = fifo && !(HAS(messages & ~result, t) && sender[t] == sender[s]) }
        :: else
        fi
    }
    first = (installers & BELOW(i) -> first : result);
    same = result == first;
    assert(fifo); assert(causal); assert(same);
    frames[i] = 0; owed[i] = 0; remaining = remaining & ~BIT(i)
}

/* Sets the set to any subset of the nodes. */
inline choose(set, nodes) {
    if :: HAS(nodes, 0) -> set = set | 1 :: skip fi;
    if :: HAS(nodes, 1) -> set = set | 2 :: skip fi;
    if :: HAS(nodes, 2) -> set = set | 4 :: skip fi;
    if :: HAS(nodes, 3) -> set = set | 8 :: skip fi;
    if :: HAS(nodes, 4) -> set = set | 16 :: skip fi
}

#ifdef MERGES
byte knowFirst = ALL;       /* the nodes that know that the first ring was quorate */
byte knowLater;             /* the nodes that know of a later quorate ring */
byte held[N];               /* all messages that a node has delivered, while it holds events */
byte survivors[N];          /* its group at the end of the first ring */
byte departed[N];           /* the other members, except those that it has seen restarted */
bool hasLaterRing;          /* observer: there has been a later quorate ring */
bool isRingErased;          /* observer: a member of such a ring has restarted */
byte erased;                /* observer: the messages that a node had when it restarted */
byte had[N];                /* observer: the frames that a node has had */
hidden byte rivals, waiting, preferred, contested, present, latest, together, kept, survivor;

inline release(i) { held[i] = 0; survivors[i] = 0; departed[i] = 0 }

inline restart(i) {
#ifndef NO_EXCUSE
    erased = erased | (had[i] | frames[i]) & messages; isRingErased = isRingErased || HAS(knowLater, i);
#endif
    release(i); frames[i] = 0; had[i] = 0;
    remaining = remaining & ~BIT(i); knowFirst = knowFirst & ~BIT(i); knowLater = knowLater & ~BIT(i)
}

#ifdef BUG_IGNORE_LATER_RING
#define KNOWS_LATER_RING false
#else
#define KNOWS_LATER_RING (installers & knowLater)
#endif
#ifdef BUG_IGNORE_DEPARTED
#define MAY_LACK_MESSAGES(i) false
#elif defined(BUG_DEPARTED_HAVE_DEVICE)
#define MAY_LACK_MESSAGES(i) IS_MAJORITY(SIZE(departed[i]) + DEVICE)
#else
#define MAY_LACK_MESSAGES(i) IS_MAJORITY(SIZE(departed[i]))
#endif
#define AWAITS_DEVICE (DEVICE && waiting && !IS_MAJORITY(SIZE(ALL & ~waiting)))
#define HAS_LEFT_FIRST(i) (!HAS(group, i) && (rivals & ~survivors[i]))
#ifdef BUG_IGNORE_RIVAL
#define HAS_RIVAL(i) false
#elif defined(BUG_FIRST_YIELDS)
#define HAS_RIVAL(i) HAS_LEFT_FIRST(i)
#else
#define HAS_RIVAL(i) (AWAITS_DEVICE -> preferred & ~survivors[i] : HAS_LEFT_FIRST(i))
#endif

/* The installers form a ring. Those of them that come from the first ring are its transitional members. */
inline merge(isSynchronised, deviceVotes, hasWrite) {
    group = installers & remaining;
    unite();
    rivals = group; contested = 0;
    for (n : 0 .. N - 1) {
        if
        :: HAS(group, n) ->
            result = UP_TO_ARU(united);
            for (s : 0 .. MAX - 1) { result = result | (HAS(group, sender[s]) || MAY_FOLLOW_GAP(s) -> united & BIT(s) : 0) }
            result = result & messages; had[n] = united & messages; frames[n] = 0;
            kept = !DEVICE || IS_SUBSET(completed & proven, result);
            assert(kept);
            if
            :: HOLDS_EVENTS -> held[n] = result; survivors[n] = group; departed[n] = ALL & ~group
            :: else -> completed = completed | (KEEPS_QUORUM -> result : 0)
            fi
        :: else -> rivals = rivals | (held[n] -> installers & BIT(n) : 0)
        fi
    }
    remaining = remaining & ~group; waiting = rivals & ~group;
    first = 0; present = 0; count = 0;
    for (n : 0 .. N - 1) {
        first = first | (HAS(waiting, n) && survivors[n] == waiting) << n;
        t = (HAS(waiting, n) -> SIZE(survivors[n] & waiting) : 0);
        if :: t > count -> count = t; preferred = BIT(n) :: else fi;
        present = present | (HAS(installers, n) -> had[n] : 0)
    }
    for (n : 0 .. N - 1) {
        if
        :: HAS(installers, n) && held[n] && !IS_SUBSET(installers, survivors[n] & ~knowLater) ->
#ifndef BUG_RESTART_NOT_A_CRASH
            departed[n] = departed[n] & ~(installers & ~knowFirst & ~knowLater);
#endif
            if :: KNOWS_LATER_RING || MAY_LACK_MESSAGES(n) || HAS_RIVAL(n) -> contested = contested | BIT(n); release(n) :: else fi
        :: else
        fi
    }
    together = !(contested & group) || hasLaterRing || AWAITS_DEVICE ||
        !IS_MAJORITY(SIZE(group | installers & ALL & ~knowFirst)) && IS_MAJORITY(SIZE(ALL & ~group));
    survivor = !AWAITS_DEVICE || hasLaterRing || !(contested & first);
    assert(together); assert(survivor);
    if
    :: isSynchronised ->
        if
        :: IS_MAJORITY(SIZE(installers) + deviceVotes) ->
#if DEVICE
            kept = hasLaterRing || !(installers & knowFirst) || IS_SUBSET(completed, present | erased);
            assert(kept);
#ifndef NO_EXCUSE
            isRingErased = isRingErased || hasLaterRing && !(installers & knowLater);
#endif
#endif
            for (n : 0 .. N - 1) { completed = completed | (HAS(installers, n) -> held[n] : 0) }
            for (n : 0 .. N - 1) {
                latest = !HAS(installers, n) || !held[n] || isRingErased ||
                    !hasLaterRing && IS_SUBSET(completed, held[n] | erased);
                assert(latest)
            }
            present = (hasWrite || (installers & (knowFirst | knowLater)) -> installers : 0);
            hasLaterRing = hasLaterRing || present;
#ifdef BUG_UNUSED_WITH_SURVIVOR
            present = present & (hasWrite -> installers : knowFirst);
#endif
            knowLater = knowLater | present
        :: else
        fi;
        for (n : 0 .. N - 1) { if :: HAS(installers, n) -> release(n) :: else fi }
    :: else
    fi;
    group = 0; installers = 0; result = 0
}
#endif

active proctype Adversary() {
    do
    :: atomic { seq < MAX ->
        select (node : 0 .. N - 1);
        if
        :: HAS(distinct & ALL, node) ->
            d_step { deliverable(node); group = BIT(node) };
            do :: result -> result = result >> 1 :: break od;
            messages = messages | BIT(seq);
            d_step { originate() }
        :: skip /* a skip, which is an unused number if no node has it */
        fi;
        choose(group, ALL);
        /* A node is chosen together with the lower ones from which it does not differ. */
        d_step {
            for (n : 1 .. N - 1) { group = group | (HAS(group & ~distinct, N - n) -> BIT(N - n - 1) : 0) }
            receive(); seq++; node = 0; group = 0; result = 0;
            distinct = (seq == MAX -> 0 : distinct) } }
#ifdef MERGES
    :: atomic { seq == MAX -> select (node : 0 .. N - 1); d_step { restart(node); node = 0 } }
    :: atomic { seq == MAX ->
        choose(installers, BELOW(N));
        if
        :: d_step { merge(true, 0, true) }
#if DEVICE
        :: d_step { merge(true, DEVICE, true) }
#else
        :: d_step { merge(true, 0, false) }
#endif
        :: d_step { merge(false, 0, false) }
        fi }
#else
    :: atomic { seq == MAX && remaining ->
        choose(group, remaining);
        if
        /* No member installs the ring. A member may keep the frames, and each further one does so in another step. */
        :: select (node : 0 .. N - 1);
            if :: HAS(group, node) -> d_step { unite(); keep(node); group = 0 } :: else -> group = 0 fi;
            node = 0
        :: choose(installers, group);
            d_step {
                unite();
                for (n : 0 .. N - 1) { if :: HAS(installers, n) -> install(n) :: else fi }
                for (n : 0 .. N - 1) { if :: installers && HAS(group & ~installers, n) -> keep(n) :: else fi }
                group = 0; installers = 0; result = 0 }
        fi }
    /* A node frees some frames of a recovery before it aborts. Their sender, here in group, retransmits in ascending order. */
    :: atomic { seq == MAX && remaining ->
        select (node : 0 .. N - 1); select (group : 0 .. N - 1);
        if
        :: HAS(remaining, node) && (frames[group] & ~frames[node] || owed[group] & ~owed[node]) -> select (result : 1 .. MAX)
        :: else
        fi;
        skip;
        d_step {
            frames[node] = frames[node] | frames[group] & BELOW(result); owed[node] = owed[node] | owed[group] & BELOW(result);
            group = 0; node = 0; result = 0 } }
    :: d_step { !remaining ->
        uniform = true;
        for (s : 0 .. MAX - 1) {
            uniform = uniform && (!HAS(completed, s) || IS_QUORATE(deliveries[s]) && !IS_QUORATE(N - deliveries[s] + DEVICE))
        }
        assert(uniform) }
#endif
    od
}
