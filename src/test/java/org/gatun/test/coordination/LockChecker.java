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
     *     a fault, or if two grants overlap and the first holder was not both hit by a fault and then told or killed
     */
    static void check(final List<Grant> grants, final List<Fault> faults) {
        for (final Grant grant : grants) {
            require(
                    grant.end() != End.LOST || isHit(grant, grant.endedNs(), grant.endedNs(), faults),
                    () -> "lost without a fault: " + grant);
        }
        grants.stream()
                .sorted(Comparator.comparingLong(Grant::token).reversed())
                .collect(Collectors.groupingBy(Grant::lock))
                .values()
                .forEach(ofOneLock -> checkLock(ofOneLock, faults));
    }

    private static void checkLock(final List<Grant> byFallingToken, final List<Fault> faults) {
        Grant next = byFallingToken.getFirst();
        for (int i = 1; i < byFallingToken.size(); i++) {
            final Grant grant = byFallingToken.get(i);
            require(grant.token() != byFallingToken.get(i - 1).token(), () -> "a token was given twice: " + grant);
            checkPair(grant, next, faults);
            next = grant.grantedNs() < next.grantedNs() ? grant : next;
        }
    }

    /** Checks a grant against the earliest of those with a higher token. */
    private static void checkPair(final Grant grant, final Grant next, final List<Fault> faults) {
        require(grant.requestedNs() < next.grantedNs(), () -> "a token does not grow: " + next + " and then " + grant);
        if (next.grantedNs() < grant.endedNs()) {
            require(
                    isHit(grant, grant.requestedNs(), next.grantedNs(), faults),
                    () -> "two holders without a fault: " + grant + " and " + next);
            require(
                    grant.end() == End.LOST || grant.end() == End.KILLED,
                    () -> "two holders, and the first was not told: " + grant + " and " + next);
        }
    }

    private static boolean isHit(final Grant grant, final long fromNs, final long toNs, final List<Fault> faults) {
        return faults.stream()
                .anyMatch(fault ->
                        fault.process.equals(grant.process()) && fault.beganNs <= toNs && fault.endedNs >= fromNs);
    }
}
