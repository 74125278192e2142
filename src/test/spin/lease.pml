/*
 * The lease of one session of the store, which holds a lock. The log is taken as given; see replica.pml. Time may pass
 * between any two steps, so each message can be late and each process paused. A renewal may be committed twice, and after
 * a later one. The server applies the log late, and may restart. One server suffices, because its commands do not depend
 * on those of another. The state may be lost and recovered, with or without the session.
 *
 * Checked:
 *   exclusive  isHeld() is false once the lock may pass on
 *   margin     and has been false for MARGIN ticks, unless the holder has released the lock or exited
 *
 * -DBUG_COUNT_FROM_REPLY    the client counts its lease from the reply, not from the request
 * -DBUG_EXPIRE_ALWAYS       an expiry takes effect even after a further renewal
 * -DBUG_REVOKE_AT_ONCE      a revocation removes the session, instead of refusing its renewals
 * -DBUG_CLOSE_AT_LAPSE      the library closes a session as soon as it has lapsed
 * -DBUG_NO_BARRIER          a recovered state grants locks at once
 */
#define LEASE 4
#define MARGIN 1
#define END 11
#define RENEWALS 3
#define ENTRIES 4

byte now;

/* The client. */
byte deadline = LEASE - MARGIN;
byte sent;                  /* the number of its last renewal */
byte sentAt;
bool isWaiting, isGranted;  /* for that renewal */
bool hasStopped;            /* it has released the lock, or exited */
#define isHeld (!hasStopped && now < deadline)

/* The replicated state. */
byte renewed;               /* the log index of the last renewal */
bool refusesRenewals, isRemoved;

/* The server. */
byte applied, appliedAt;
byte expiries;              /* a bit for each index whose expiry it has submitted */

active proctype steps() {
end:
    do
    :: d_step { now < END -> now++ }
    :: d_step { isHeld && !isWaiting && sent < RENEWALS -> sent++; sentAt = now; isWaiting = true; isGranted = false }
    :: d_step { sent > 0 && !refusesRenewals && !isRemoved && renewed < ENTRIES -> renewed++; isGranted = true }
    :: d_step { sent > 1 && !refusesRenewals && !isRemoved && renewed < ENTRIES -> renewed++ }      /* an earlier one */
    :: d_step { isWaiting && isGranted && isHeld -> isWaiting = false;
#ifdef BUG_COUNT_FROM_REPLY
            sentAt = now;
#endif
            deadline = sentAt + LEASE - MARGIN }
    :: hasStopped = true
    :: d_step { hasStopped -> isRemoved = true }

    :: d_step { applied < renewed -> applied++; appliedAt = now }
    :: d_step { applied = 0; appliedAt = now }                                                  /* a restart */
    :: d_step { now >= appliedAt + LEASE -> expiries = expiries | 1 << applied }
    :: d_step { expiries & 1 << renewed -> isRemoved = true }

    :: refusesRenewals = true                                                                   /* a revocation */
    :: d_step { !isRemoved && renewed < ENTRIES -> refusesRenewals = true; renewed++                /* a recovery */
#ifdef BUG_NO_BARRIER
            ; isRemoved = true
#endif
       }
#ifdef BUG_EXPIRE_ALWAYS
    :: d_step { expiries != 0 -> isRemoved = true }
#endif
#ifdef BUG_REVOKE_AT_ONCE
    :: d_step { refusesRenewals -> isRemoved = true }
#endif
#ifdef BUG_CLOSE_AT_LAPSE
    :: d_step { !isHeld -> isRemoved = true }
#endif
    :: d_step { isRemoved ->
            bool exclusive = !isHeld;
            bool margin = hasStopped || now >= deadline + MARGIN;
            assert(exclusive && margin) }
    od
}
