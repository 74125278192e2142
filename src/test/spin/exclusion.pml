/*
 * Early exclusion in a ring of N Gatun nodes, in discrete time. T is the token timeout, C the consensus timeout.
 *
 * Rules: an exit notice excludes its node at once if a quorum remains, as it does after any one exit here. Any other
 * member is excluded no earlier than T + C after the excluding node's last token, even if a notice or a join began the
 * gather early.
 *
 * Checked:
 *   - no running member is excluded earlier than T + C after a survivor's last token;
 *   - when all running nodes are connected and have the notice, they install the new view before time advances;
 *   - an isolated node has lost quorum T + C after its own last token;
 *   - invariant 1 of docs/GUARANTEES.md: the isolated node and the survivors are quorate in different views for no
 *     longer than the skew between their last tokens.
 *
 * At any time, one node may exit, and the last node may lose its inbound paths, its outbound paths, or both. Tokens,
 * joins and notices may be delayed for any time or lost; joins and notices may be duplicated. Node 0 has two votes if
 * N is 4, so that a quorum can survive both faults. Assumptions: clocks run at the same rate, a working path delivers
 * a probe within C, and commit and recovery take no time. Merges and restarts are not modelled.
 *
 * -DBUG_TRUST_ICMP           an unauthenticated "port unreachable" counts as proof of exit
 * -DBUG_CONSENSUS_FROM_GATHER  silent members are excluded C after the gather began, however early that was
 * -DOVERLAP_ONLY             check invariant 1 only, to show that a bug violates it and not just a rule
 */
#ifndef N
#define N 3
#endif
#define T 2
#define C 3
#define VICTIM (N - 1)
#define NO_NODE 7
#define ALL ((1 << N) - 1)
#define HAS(set, node) (((set) >> (node)) & 1)
#define VOTES(set) (HAS(set, 0) * (N - 2) + HAS(set, 1) + HAS(set, 2) + HAS(set, 3))
#define QUORATE(node) (2 * VOTES(view[node]) > VOTES(ALL))
#define RUNS(node) (node < N && node != exited)
#define WORKS(from, to) (from == to || !(from == VICTIM && outboundDead) && !(to == VICTIM && inboundDead))
#define CONNECTED(a, b) (RUNS(b) && WORKS(a, b) && WORKS(b, a))
#define REACHABLE(a) (CONNECTED(a, 0) | CONNECTED(a, 1) << 1 | CONNECTED(a, 2) << 2 | CONNECTED(a, 3) << 3)
#define AGREES(a, b) (!HAS(candidates[a], b) || CONNECTED(a, b) && gathers[b] && candidates[b] == candidates[a])
#define AGREED(a) (RUNS(a) && gathers[a] && AGREES(a, 0) && AGREES(a, 1) && AGREES(a, 2) && AGREES(a, 3))
#define WITHOUT_VICTIM(a) (RUNS(a) && QUORATE(a) && !HAS(view[a], VICTIM))
#define SPLIT (RUNS(VICTIM) && QUORATE(VICTIM) && (WITHOUT_VICTIM(0) || WITHOUT_VICTIM(1) || WITHOUT_VICTIM(2)))

#ifdef OVERLAP_ONLY
#define CHECK_RULE(condition) skip
#else
#define CHECK_RULE(condition) assert(condition)
#endif

byte view[4] = ALL;
byte candidates[4] = ALL;   /* the view without the nodes that have been excluded */
bool gathers[4];
bool hasToken[4];
byte sinceToken[4];         /* ticks since the last token, at most T + C */
byte exited = NO_NODE;
byte notified;              /* the nodes that have received the exit notice */
bool inboundDead;
bool outboundDead;
bool isolatedForATick;
byte skew;                  /* observer: how much later than a survivor's last token the victim's was */
byte overlap;               /* observer: ticks with quorum on both sides */
hidden byte i;

#ifdef BUG_CONSENSUS_FROM_GATHER
byte sinceGather[4];
#define MAY_EXCLUDE(node) (sinceGather[node] >= C)
#else
#define MAY_EXCLUDE(node) (sinceToken[node] >= T + C)
#endif

inline gather(node) {
    gathers[node] = true;
    hasToken[node] = false
}

inline install(members) {
    if
    :: RUNS(VICTIM) && HAS(view[me], VICTIM) && !HAS(members, VICTIM) && sinceToken[me] > sinceToken[VICTIM] ->
        skew = sinceToken[me] - sinceToken[VICTIM]
    :: else
    fi;
    for (i : 0 .. N - 1) {
        if
        :: HAS(members, i) ->
            CHECK_RULE((view[i] & ~members & ~(1 << exited)) == 0 || sinceToken[i] >= T + C);
            view[i] = members; gathers[i] = false; sinceToken[i] = 0;
#ifdef BUG_CONSENSUS_FROM_GATHER
            sinceGather[i] = 0
#endif
        :: else
        fi
    }
    hasToken[me] = true
}

#define STEP(k) ((me + k) % N)
#define SUCCESSOR (HAS(view[me], STEP(1)) -> STEP(1) : (HAS(view[me], STEP(2)) -> STEP(2) : \
    (HAS(view[me], STEP(3)) -> STEP(3) : me)))

proctype Node(byte me) {
end:
    do
    :: d_step { RUNS(me) && hasToken[me] && RUNS(SUCCESSOR) && WORKS(me, SUCCESSOR) && !gathers[SUCCESSOR] &&
        view[SUCCESSOR] == view[me] ->
        hasToken[me] = false; hasToken[SUCCESSOR] = true; sinceToken[SUCCESSOR] = 0 }
    /* A join arrives. It may come from any node, including one outside the ring, so it is always possible. */
    :: d_step { RUNS(me) && !gathers[me] -> gather(me) }
    :: d_step { RUNS(me) && exited != NO_NODE && WORKS(exited, me) && HAS(view[me], exited) ->
        notified = notified | 1 << me; candidates[me] = candidates[me] & ~(1 << exited); gather(me) }
#ifdef BUG_TRUST_ICMP
    :: d_step { RUNS(me) && !WORKS(me, VICTIM) && HAS(candidates[me], VICTIM) ->
        candidates[me] = candidates[me] & ~(1 << VICTIM); gather(me) }
#endif
    :: d_step { AGREED(me) -> install(candidates[me]); skip }
    :: d_step { exited == NO_NODE ->
        exited = me; gathers[me] = false; hasToken[me] = false; sinceToken[me] = 0 }
    od
}

inline tick() {
    overlap = overlap + SPLIT;
    assert(overlap <= skew);
    CHECK_RULE(!(RUNS(VICTIM) && isolatedForATick && sinceToken[VICTIM] >= T + C && QUORATE(VICTIM)));
    isolatedForATick = inboundDead || outboundDead;
    for (i : 0 .. N - 1) {
        if
        :: RUNS(i) ->
            CHECK_RULE(isolatedForATick || notified != (ALL & ~(1 << exited)) || !HAS(view[i], exited));
#ifdef BUG_CONSENSUS_FROM_GATHER
            sinceGather[i] = sinceGather[i] + (gathers[i] && sinceGather[i] < C);
#endif
            sinceToken[i] = sinceToken[i] + (sinceToken[i] < T + C);
            if
            :: sinceToken[i] >= T -> gather(i)
            :: else
            fi;
            if
            :: MAY_EXCLUDE(i) -> candidates[i] = view[i] & REACHABLE(i)
            :: else
            fi
        :: else
        fi
    }
    skip
}

init {
    atomic {
        hasToken[0] = true;
        run Node(0); run Node(1); run Node(2);
#if N == 4
        run Node(3)
#endif
    }
end:
    do
    :: d_step { !inboundDead -> inboundDead = true }
    :: d_step { !outboundDead -> outboundDead = true }
    /* Time advances only when no view is ready to be installed. */
    :: d_step { !AGREED(0) && !AGREED(1) && !AGREED(2) && !AGREED(3) -> tick() }
    od
}
