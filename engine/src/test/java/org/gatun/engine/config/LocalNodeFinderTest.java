package org.gatun.engine.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.gatun.engine.config.LocalNodeFinder.Candidate;
import org.junit.jupiter.api.Test;

class LocalNodeFinderTest {
    @Test
    void shouldPreferExactNodeName() {
        final FakeHostResolver host = new FakeHostResolver("a.b.c", "10.0.0.2");
        assertEquals(
                1,
                LocalNodeFinder.find(
                        host, List.of(new Candidate(0, "a", "10.0.0.2"), new Candidate(1, "a.b.c", "10.0.0.3"))));
    }

    @Test
    void shouldFindRingAddressThatIsTheNodeName() {
        assertEquals(4, LocalNodeFinder.find(new FakeHostResolver("a.b.c"), List.of(new Candidate(4, null, "a.b.c"))));
    }

    @Test
    void shouldStripDomainLabelsFromHostName() {
        assertEquals(
                1,
                LocalNodeFinder.find(
                        new FakeHostResolver("a.b.c"),
                        List.of(new Candidate(0, "a", null), new Candidate(1, "a.b", null))));
        assertEquals(0, LocalNodeFinder.find(new FakeHostResolver("a.b.c"), List.of(new Candidate(0, "a", null))));
    }

    @Test
    void shouldMatchFirstLabelWhenHostNameIsUnqualified() {
        assertEquals(0, LocalNodeFinder.find(new FakeHostResolver("a"), List.of(new Candidate(0, "a.x.y", null))));
    }

    @Test
    void shouldMatchReverseLookupOfInterfaceAddress() {
        final FakeHostResolver host = new FakeHostResolver("none", "10.0.0.2").withReverse("10.0.0.2", "n2.cluster");
        assertEquals(
                1,
                LocalNodeFinder.find(
                        host, List.of(new Candidate(0, "n1", null), new Candidate(1, "n2.cluster", null))));
        assertEquals(
                1, LocalNodeFinder.find(host, List.of(new Candidate(0, "n1", null), new Candidate(1, "n2", null))));
    }

    @Test
    void shouldMatchInterfaceAddressLiteral() {
        final FakeHostResolver host = new FakeHostResolver("none", "::1", "10.0.0.2");
        assertEquals(
                1,
                LocalNodeFinder.find(
                        host, List.of(new Candidate(0, null, "10.0.0.1"), new Candidate(1, null, "10.0.0.2"))));
    }

    @Test
    void shouldResolveNamesLast() {
        final FakeHostResolver host = new FakeHostResolver("none", "fd77::2").withName("two", "10.0.0.9", "fd77::2");
        assertEquals(
                1,
                LocalNodeFinder.find(
                        host, List.of(new Candidate(0, "one", "10.0.0.1"), new Candidate(1, "two", "10.0.0.9"))));
        assertEquals(0, LocalNodeFinder.find(host, List.of(new Candidate(0, null, "fd77:0::2"))));
    }

    @Test
    void shouldFindNoneWhenNothingMatches() {
        final FakeHostResolver host = new FakeHostResolver("none", "10.0.0.9");
        assertEquals(
                -1,
                LocalNodeFinder.find(host, List.of(new Candidate(0, "one", "10.0.0.1"), new Candidate(1, null, null))));
        assertEquals(-1, LocalNodeFinder.find(new FakeHostResolver(""), List.of(new Candidate(0, "", ""))));
    }
}
