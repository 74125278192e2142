package org.gatun.test.coordination;

import static org.gatun.test.coordination.StoreChecker.require;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import org.gatun.test.coordination.Grant.End;

/** Checks the grants of locks for mutual exclusion and growing fencing tokens. */
final class LockChecker {
    /** The time from a fault that has hit a process until the cluster has recovered from it. */
    record Fault(String process, long beganNs, long endedNs) {}

    private LockChecker() {}

    /**
     * Checks the grants of any number of locks.
     *
     * @throws AssertionError if a token repeats or is lower than an earlier one, if a holder has lost its lock without
     *     a fault, or if {@code isHeld()} was true after the lock had passed on. No fault excuses that
     */
    static void check(final List<Grant> grants, final List<Fault> faults) {
        for (final Grant grant : grants) {
            require(grant.end() != End.LOST || hasEndedInFault(grant, faults), () -> "lost without a fault: " + grant);
        }
        grants.stream()
                .sorted(Comparator.comparingLong(Grant::token).reversed())
                .collect(Collectors.groupingBy(Grant::lock))
                .values()
                .forEach(LockChecker::checkLock);
    }

    private static void checkLock(final List<Grant> byFallingToken) {
        Grant next = byFallingToken.getFirst();
        for (int i = 1; i < byFallingToken.size(); i++) {
            final Grant grant = byFallingToken.get(i);
            require(grant.token() != byFallingToken.get(i - 1).token(), () -> "a token was given twice: " + grant);
            checkPair(grant, next);
            next = grant.grantedNs() < next.grantedNs() ? grant : next;
        }
    }

    /** Checks a grant against the earliest of those with a higher token. */
    private static void checkPair(final Grant grant, final Grant next) {
        require(grant.requestedNs() < next.grantedNs(), () -> "a token does not grow: " + next + " and then " + grant);
        require(grant.heldNs() < next.grantedNs(), () -> "two holders: " + grant + " and " + next);
    }

    private static boolean hasEndedInFault(final Grant grant, final List<Fault> faults) {
        return faults.stream()
                .anyMatch(fault -> fault.process.equals(grant.process())
                        && fault.beganNs <= grant.endedNs()
                        && fault.endedNs >= grant.endedNs());
    }
}
