/*
 * A late client on an evicted node. Before its eviction, the node has multicast a write of that client, and has received
 * no acknowledgement. Any of the other nodes may have delivered it. The client has one connection for quorum events and one
 * for messages, and reads either of them at any time.
 *
 * The node reports the loss of quorum to the client. It passes the write on when the client has read that report, and
 * reports the quorum of the merged ring when the client has read the write. Instead of waiting any longer, it may close both
 * connections. The client can then still read the events that it has been sent.
 *
 * Checked:
 *   kept     if the client reads its write while it believes in the quorum, the majority has delivered the write
 *   once     no node delivers the write twice
 *
 * -DBUG_RELEASE_AT_ONCE  the node does not wait until the client has read the report
 * -DBUG_QUORUM_AT_ONCE   it does not wait until the client has read the write
 * -DBUG_STAY_CONNECTED   it stops waiting, but keeps the connections
 *
 * -DRESEND is the rejected alternative: the node merges at once, and sends the write again unless the commit token shows
 * that a member has delivered it. That is correct if there is only the majority (-DSTRAGGLERS=0). But if only a node
 * outside the majority has delivered the write, the write is lost. If the node then sends it again nevertheless
 * (-DRESEND_FOR_MAJORITY), that straggler delivers it twice.
 */
#ifndef STRAGGLERS
#define STRAGGLERS 1
#endif

chan quorumEvents = [2] of { bool };
chan messageEvents = [1] of { bool };
bool believesInQuorum = true;
byte atMajority;            /* how often the nodes that evicted this one have delivered the write */
byte atStraggler;           /* the same for a node that was cut off from both */
hidden byte kept, once;

#ifdef BUG_STAY_CONNECTED
#define AWAIT_READ(events) skip
#else
#define AWAIT_READ(events) if :: empty(events) :: goto disconnected fi
#endif

active proctype Node() {
    select (atMajority : 0 .. 1);
    if :: atStraggler = STRAGGLERS :: skip fi;
#ifdef RESEND
    quorumEvents ! true;
    if
    :: atMajority
#ifndef RESEND_FOR_MAJORITY
    :: atStraggler
#endif
    :: else -> d_step { atMajority++; atStraggler++; once = atStraggler == 1; assert(once) }
    fi;
    messageEvents ! true
#else
    quorumEvents ! false;
#ifndef BUG_RELEASE_AT_ONCE
    AWAIT_READ(quorumEvents);
#endif
    messageEvents ! true;
#ifndef BUG_QUORUM_AT_ONCE
    AWAIT_READ(messageEvents);
#endif
    quorumEvents ! true;
disconnected:
    skip
#endif
}

active proctype Client() {
end:
    do
    :: quorumEvents ? believesInQuorum
    :: d_step { messageEvents ? _; kept = !believesInQuorum || atMajority; assert(kept) }
    od
}
