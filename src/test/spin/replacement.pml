/*
 * The replacement of a voter's directory in a replicated log: N voters, of which the first REPLACEABLE have a second
 * directory that is empty at first. Such a node may run on either directory at any time.
 *
 * The start of each epoch records one directory for each voter, and only its promises and votes count. An election
 * uses the record of the best reported log. It may replace a directory if the other counted promises are a
 * majority, and then marks that voter. An epoch is active once the unmarked voters that have stored its start intersect
 * every majority. Later epochs inherit a mark, and the voter's promise does not count, until a replica reports that
 * the epoch of the best log was active.
 *
 * A replica never returns to an earlier epoch, so every execution can be sorted by epoch, and the model runs one epoch
 * after another. The adversary chooses who reports, stores the start, appends, and learns that the epoch is active.
 * It follows one command, of any epoch. replica.pml covers crashes and the order within a log.
 *
 * Checked: once the command is committed, every later epoch starts with it.
 *
 * -DBUG_ANY_MAJORITY_ACTIVATES  a marked voter counts for the activation of an epoch
 * -DBUG_DIRECTORY_IGNORED       promises and votes count by node id
 * -DBUG_MARKED_PROMISE_COUNTS   an election counts the promise of a marked voter
 * -DBUG_MARK_NOT_INHERITED      a mark lasts for one epoch
 * -DBUG_HALF_REPLACES           half of the promises suffice. With an even N, two disjoint halves can then each replace
 *                               a directory of the other. Replicas in memory use this rule, because they do not return
 */
#ifndef N
#define N 3
#endif
#ifndef REPLACEABLE
#define REPLACEABLE 1
#endif
#ifndef EPOCHS
#define EPOCHS 5
#endif

/* Directory d belongs to node d % N. Sets of nodes are bit masks. */
#define DIRECTORIES (N + REPLACEABLE)
#define NODE(d) (1 << (d) % N)
#define SIZE(s) (((s) & 1) + ((s) >> 1 & 1) + ((s) >> 2 & 1) + ((s) >> 3 & 1) + ((s) >> 4 & 1))
#define IS_MAJORITY(s) (2 * SIZE(s) > N)
#define INTERSECTS_MAJORITIES(s) (2 * SIZE(s) >= N)

#ifdef BUG_DIRECTORY_IGNORED
#define IS_RECORDED(d) true
#define UNRECORDED 0
#else
#define IS_RECORDED(d) (((start.second & NODE(d)) != 0) == (d >= N))
#define UNRECORDED (reporters & (reportersOnSecond ^ start.second))
#endif
#ifdef BUG_MARKED_PROMISE_COUNTS
#define PROMISES (reporters & ~UNRECORDED)
#else
#define PROMISES (reporters & ~UNRECORDED & ~start.marked)
#endif
#ifdef BUG_HALF_REPLACES
#define MAY_REPLACE INTERSECTS_MAJORITIES(PROMISES)
#else
#define MAY_REPLACE IS_MAJORITY(PROMISES)
#endif
#ifdef BUG_ANY_MAJORITY_ACTIVATES
#define IS_ACTIVE IS_MAJORITY(stored)
#else
#define IS_ACTIVE INTERSECTS_MAJORITIES(stored & ~start.marked)
#endif

typedef Log {
    byte epoch;                 /* 0 in an empty directory */
    bool hasCommand;
    byte second;                /* the voters whose second directory is recorded */
    byte marked;
    bool wasActive
}
Log disk[DIRECTORIES], start;
byte current = 1, d;
byte reporters, reportersOnSecond, replaced, stored, appended;
bool isSubmitted, isCommitted;

inline copy(to, from) {
    to.epoch = from.epoch; to.hasCommand = from.hasCommand;
    to.second = from.second; to.marked = from.marked; to.wasActive = from.wasActive
}

inline report() {
    reporters = reporters | NODE(d);
    reportersOnSecond = reportersOnSecond | (d >= N -> NODE(d) : 0);
    if
    :: disk[d].epoch > start.epoch -> copy(start, disk[d])
    :: disk[d].epoch == start.epoch ->
        start.hasCommand = start.hasCommand || disk[d].hasCommand;
        start.wasActive = start.wasActive || disk[d].wasActive
    :: else
    fi
}

inline elect() {
    for (d : 0 .. DIRECTORIES - 1) {
        if :: !(reporters & NODE(d)) -> report() :: skip fi
    }
    start.marked = (start.wasActive -> 0 : start.marked);
    if
    :: start.epoch > 0 && IS_MAJORITY(PROMISES) -> replaced = 0
    :: start.epoch > 0 && UNRECORDED && MAY_REPLACE ->
        if :: replaced = UNRECORDED :: UNRECORDED & 1 -> replaced = 1 :: UNRECORDED & 2 -> replaced = 2 fi
    :: else -> goto done
    fi;
    start.second = start.second ^ replaced;
#ifdef BUG_MARK_NOT_INHERITED
    start.marked = replaced
#else
    start.marked = start.marked | replaced
#endif
}

active proctype Epochs() {
    atomic {
        for (d : 0 .. N - 1) { disk[d].epoch = 1 }
        start.epoch = 1
    }
    do
    :: atomic {
        /* Any directory may store the start, even one that is not recorded or has not reported. */
        for (d : 0 .. DIRECTORIES - 1) {
            if :: copy(disk[d], start); stored = stored | (IS_RECORDED(d) -> NODE(d) : 0) :: skip fi
        }
        if
        :: !isSubmitted ->
            isSubmitted = true;
            for (d : 0 .. DIRECTORIES - 1) {
                if
                :: disk[d].epoch == current ->
                    disk[d].hasCommand = true; appended = appended | (IS_RECORDED(d) -> NODE(d) : 0)
                :: skip
                fi
            }
            /* Only a committed command can be lost. */
            if :: IS_ACTIVE && IS_MAJORITY(appended) -> isCommitted = true :: else -> goto done fi
        :: skip
        fi;
        for (d : 0 .. DIRECTORIES - 1) {
            if :: IS_ACTIVE && start.marked && disk[d].epoch == current -> disk[d].wasActive = true :: skip fi
        }
        stored = 0; appended = 0;
        start.epoch = 0; start.hasCommand = false; start.second = 0; start.marked = 0
    }
    atomic {
        elect();
        assert(!isCommitted || start.hasCommand);
        current++;
        if :: current == EPOCHS -> goto done :: else fi;
        start.epoch = current; start.wasActive = false; reporters = 0; reportersOnSecond = 0; replaced = 0
    }
    od;
done:
    skip
}
