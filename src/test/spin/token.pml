/*
 * Token hold, hand-off, loan and relay (TokenHandler, TokenState) in a ring of N nodes.
 *
 * Safety:   no two visits assign the same message sequence number, so there are never two tokens.
 * Progress: while the links between ring neighbours work, the token completes HOPS hops, even if all other paths are
 *           dead. A token that cannot move would cause a ring change.
 *
 * The network loses, duplicates and reorders. A sender retransmits until its next visit, so its stored token may arrive
 * at any time and any number of times. In addition, the network may keep a copy of one frame at a time and deliver it
 * at any later time. Hold cancels are not modelled as frames: a holder may act on one from any member at any time,
 * which covers lost, late, duplicated and relayed ones. Any node may hold the token. Likewise, any visit may end with
 * a loan to any member. HANDED_OFF also stands for DETOURED, which is retransmitted and relayed alike.
 *
 * -DBUG_RETRANSMIT_TO_SUCCESSOR  a handed-off token is retransmitted to the successor, as an ordinary token
 * -DBUG_NO_RELAY                 a handed-off token is only retransmitted on the direct path
 */
#ifndef N
#define N 3
#endif
#define HOPS (N + 2)
#define NEXT(node) (((node) + 1) % N)
#define WORKS(from, to) (to == NEXT(from) || !directPathsDead)

mtype = { NONE, HELD_IDLE, PASSED, HANDED_OFF };

typedef Token { byte tokenSeq; byte seq; byte to; byte resumeAt /* 0, or 1 + the node that follows a loan */ }

mtype state[N] = NONE;
byte myTokenSeq[N];         /* token_seq of the last token that each node accepted */
Token stored[N];            /* LastToken */
Token delayed;              /* the network's copy; tokenSeq 0 = none */
Token relay;                /* the token in a relay envelope; tokenSeq 0 = none */
byte relayAt;               /* the node to which the envelope is travelling */
bool relayLost;
bool directPathsDead;
byte highestSeq;            /* observer: the highest message sequence number assigned */
byte hops;                  /* observer: the highest token_seq accepted */

#define IS_NEW(token) (token.tokenSeq > myTokenSeq[token.to] && token.tokenSeq <= HOPS)
#define IS_SENT(node) (state[node] == PASSED || state[node] == HANDED_OFF)

inline copy(target, source) {
    target.tokenSeq = source.tokenSeq; target.seq = source.seq; target.to = source.to; target.resumeAt = source.resumeAt
}

inline clear(token) {
    token.tokenSeq = 0; token.seq = 0; token.to = 0; token.resumeAt = 0
}

inline clearRelay() {
    clear(relay); relayAt = 0
}

inline multicast(node) {
    stored[node].seq++;
    assert(stored[node].seq > highestSeq);
    highestSeq = stored[node].seq
}

#define LEND_TO(borrower) stored[at].to = borrower; stored[at].resumeAt = NEXT(at) + 1; state[at] = HANDED_OFF

inline visit(token) {
    at = token.to;
    myTokenSeq[at] = token.tokenSeq;
    hops = (token.tokenSeq > hops -> token.tokenSeq : hops);
    stored[at].seq = token.seq;
    stored[at].tokenSeq = myTokenSeq[at] + 1;
    if
    :: token.resumeAt != 0 ->
        stored[at].to = token.resumeAt - 1; stored[at].resumeAt = 0; multicast(at); state[at] = HANDED_OFF
    :: else ->
        stored[at].to = NEXT(at); stored[at].resumeAt = 0;
        if
        :: multicast(at); state[at] = PASSED
        :: state[at] = HELD_IDLE
        :: LEND_TO(NEXT(at + 1))
        :: N > 3 -> LEND_TO(NEXT(at + 2))
        fi
    fi;
    /* A copy that every node would drop from now on is forgotten, to keep the state space small. */
    if
    :: !IS_NEW(delayed) -> clear(delayed)
    :: else
    fi;
    at = 0
}

#define HAND_OFF_TO(requester) \
    atomic { state[me] == HELD_IDLE && requester < N && requester != me && requester != NEXT(me) -> \
        stored[me].to = requester; state[me] = HANDED_OFF }

proctype Node(byte me) {
    byte at;
end:
    do
    /* The hold timer expires, or a hold cancel arrives and there is no hand-off. */
    :: atomic { state[me] == HELD_IDLE -> state[me] = PASSED }
    /* The holder resumes its visit. */
    :: atomic { state[me] == HELD_IDLE -> multicast(me); state[me] = PASSED }
    :: HAND_OFF_TO(0)
    :: HAND_OFF_TO(1)
    :: HAND_OFF_TO(2)
    :: HAND_OFF_TO(3)
    /* A transmission or retransmission arrives. One that is not new is dropped, which changes nothing. */
    :: atomic { IS_SENT(me) && WORKS(me, stored[me].to) && IS_NEW(stored[me]) -> visit(stored[me]) }
    /* The network keeps a copy of the token, or of its relay envelope. */
    :: atomic { IS_SENT(me) && WORKS(me, stored[me].to) && IS_NEW(stored[me]) && delayed.tokenSeq == 0 ->
        copy(delayed, stored[me]) }
#if defined(BUG_RETRANSMIT_TO_SUCCESSOR)
    :: atomic { state[me] == HANDED_OFF -> stored[me].to = NEXT(me); state[me] = PASSED }
#elif !defined(BUG_NO_RELAY)
    /* The relay timer expires. A relay of a token that has already arrived would be dropped. */
    :: atomic { state[me] == HANDED_OFF && relay.tokenSeq == 0 && IS_NEW(stored[me]) ->
        copy(relay, stored[me]); relayAt = NEXT(me) }
#endif
    /* A node in between only forwards the envelope. The requester treats its content as the token. */
    :: atomic { relay.tokenSeq != 0 && relayAt == me ->
        if
        :: relay.to != me -> relayAt = NEXT(me)
        :: relay.to == me && IS_NEW(relay) -> visit(relay); clearRelay()
        :: else -> clearRelay()
        fi }
    od
}

init {
    byte at;
    atomic {
        if
        :: directPathsDead = true
        :: directPathsDead = false
        fi;
        stored[0].tokenSeq = 1; stored[0].to = 1; state[0] = PASSED;
        for (at : 0 .. N - 1) { run Node(at) }
        at = 0
    }
    do
    :: atomic { IS_NEW(delayed) -> visit(delayed) }
    :: atomic { IS_NEW(relay) && delayed.tokenSeq == 0 -> copy(delayed, relay) }
    :: atomic { relay.tokenSeq != 0 && !relayLost -> relayLost = true; clearRelay() }
    :: timeout -> break
    od;
    assert(hops == HOPS)
}
