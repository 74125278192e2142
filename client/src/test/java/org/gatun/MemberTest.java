package org.gatun;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

final class MemberTest {
    private static final List<Member> ASCENDING = List.of(
            new Member(1, 5), new Member(1, 5, 36), new Member(1, 5, -1), new Member(1, 6, 1), new Member(-1, 1, 1));

    @Test
    void shouldOrderByNodeThenProcessThenIncarnation() {
        assertEquals(ASCENDING, List.copyOf(new TreeSet<>(ASCENDING.reversed())));
    }

    @Test
    void shouldShowTheWholeIncarnationIfItIsKnown() {
        assertEquals("[1/5, 1/5#10, 1/5#3w5e11264sgsf, 1/6#1, 4294967295/1#1]", ASCENDING.toString());
    }
}
