package org.gatun.sim.mutation;

import static org.junit.jupiter.api.Assertions.assertAll;

import java.util.Map;
import org.junit.jupiter.api.Test;

/** Reports a change to the engine or its tests that invalidates a mutation, without waiting for {@link MutationTest}. */
class MutationListTest {
    @Test
    void shouldQuoteTextThatOccursOnceInTheSource() {
        assertAll(Mutation.all().stream().map(mutation -> mutation::source));
    }

    @Test
    void shouldNameTestsThatExist() {
        final MutatedEngine engine = new MutatedEngine(Map.of());
        assertAll(MutationTest.namedTests().map(test -> () -> engine.findTest(test)));
    }
}
