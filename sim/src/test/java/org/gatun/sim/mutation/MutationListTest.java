package org.gatun.sim.mutation;

import static org.junit.jupiter.api.Assertions.assertAll;

import org.junit.jupiter.api.Test;

/** Reports a change to the engine that invalidates a mutation, without waiting for {@link MutationTest}. */
class MutationListTest {
    @Test
    void shouldQuoteTextThatOccursOnceInTheSource() {
        assertAll(Mutation.all().stream().map(mutation -> mutation::source));
    }
}
