package org.gatun.session;

import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides whose state a group continues with. All members get the same answers in the same order, and so decide alike. A member is
 * its node id and pid, which both engines report. Confined to the loop thread.
 */
final class StateElection {
    /** The best state was quorate in the latest ring, and has the most messages of quorate views. */
    private static final Comparator<Answer> RANK =
            Comparator.comparingLong(Answer::ring).thenComparingLong(Answer::position);

    /**
     * What a member had when the election was called.
     *
     * @param ring the sequence number of the last quorate ring in which it had the state, or 0 if it has none
     * @param twins the members, itself included, that were synchronized with it and have stayed with it since. It answers for them too
     */
    record Answer(long member, boolean isSynchronized, boolean isQuorate, long ring, long position, Set<Long> twins) {
        ByteBuffer encode() {
            final ByteBuffer out = ByteBuffer.allocate(2 + (2 + twins.size()) * Long.BYTES)
                    .put((byte) (isSynchronized ? 1 : 0))
                    .put((byte) (isQuorate ? 1 : 0))
                    .putLong(ring)
                    .putLong(position);
            twins.forEach(out::putLong);
            return out.flip();
        }

        static Answer decode(final long member, final ByteBuffer in) {
            return new Answer(
                    member,
                    in.get() != 0,
                    in.get() != 0,
                    in.getLong(),
                    in.getLong(),
                    Stream.generate(in::getLong)
                            .limit(in.remaining() / Long.BYTES)
                            .collect(Collectors.toSet()));
        }
    }

    final long id;
    private final Set<Long> silent;
    private Answer best;
    private boolean isQuorate;

    StateElection(final long id, final Set<Long> members) {
        this.id = id;
        silent = new HashSet<>(members);
    }

    /** Adds an answer, and returns whether the election is over. The first synchronized member ends it at once. */
    boolean add(final Answer answer) {
        if (best == null || answer.isSynchronized || RANK.compare(answer, best) > 0) {
            best = answer;
        }
        isQuorate |= answer.isQuorate;
        silent.remove(answer.member);
        silent.removeAll(answer.twins);
        return answer.isSynchronized || silent.isEmpty();
    }

    /** Returns the winner. A minority chooses none, because a majority may have applied the waiting messages to a better state. */
    Optional<Answer> winner() {
        return Optional.of(best).filter(winner -> winner.isSynchronized || isQuorate);
    }
}
