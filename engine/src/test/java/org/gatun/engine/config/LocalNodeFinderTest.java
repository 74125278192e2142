package org.gatun.engine.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Collections;
import java.util.List;
import org.gatun.engine.config.model.NodeEntry;
import org.junit.jupiter.api.Test;

class LocalNodeFinderTest {
    @Test
    void shouldPreferExactNodeName() {
        final FakeHostResolver host = new FakeHostResolver("a.b.c", "10.0.0.2");
        assertEquals(1, find(host, List.of(node(0, "a", "10.0.0.2"), node(1, "a.b.c", "10.0.0.3"))));
    }

    @Test
    void shouldFindRingAddressThatIsTheNodeName() {
        assertEquals(4, find(new FakeHostResolver("a.b.c"), List.of(node(4, null, "a.b.c"))));
    }

    @Test
    void shouldStripDomainLabelsFromHostName() {
        assertEquals(1, find(new FakeHostResolver("a.b.c"), List.of(node(0, "a", null), node(1, "a.b", null))));
        assertEquals(0, find(new FakeHostResolver("a.b.c"), List.of(node(0, "a", null))));
    }

    @Test
    void shouldMatchFirstLabelWhenHostNameIsUnqualified() {
        assertEquals(0, find(new FakeHostResolver("a"), List.of(node(0, "a.x.y", null))));
    }

    @Test
    void shouldMatchReverseLookupOfInterfaceAddress() {
        final FakeHostResolver host = new FakeHostResolver("none", "10.0.0.2").withReverse("10.0.0.2", "n2.cluster");
        assertEquals(1, find(host, List.of(node(0, "n1", null), node(1, "n2.cluster", null))));
        assertEquals(1, find(host, List.of(node(0, "n1", null), node(1, "n2", null))));
    }

    @Test
    void shouldMatchInterfaceAddressLiteral() {
        final FakeHostResolver host = new FakeHostResolver("none", "::1", "10.0.0.2");
        assertEquals(1, find(host, List.of(node(0, null, "10.0.0.1"), node(1, null, "10.0.0.2"))));
    }

    @Test
    void shouldResolveNamesLast() {
        final FakeHostResolver host = new FakeHostResolver("none", "fd77::2").withName("two", "10.0.0.9", "fd77::2");
        assertEquals(1, find(host, List.of(node(0, "one", "10.0.0.1"), node(1, "two", "10.0.0.9"))));
        assertEquals(0, find(host, List.of(node(0, null, "fd77:0::2"))));
    }

    @Test
    void shouldFindNoneWhenNothingMatches() {
        final FakeHostResolver host = new FakeHostResolver("none", "10.0.0.9");
        assertEquals(-1, find(host, List.of(node(0, "one", "10.0.0.1"), node(1, null, null))));
        assertEquals(-1, find(new FakeHostResolver(""), List.of(node(0, "", ""))));
    }

    private static NodeEntry node(final int position, final String name, final String ringAddress) {
        return new NodeEntry(position, position + 1, name, Collections.singletonList(ringAddress), List.of(), 1);
    }

    private static int find(final HostResolver host, final List<NodeEntry> nodes) {
        return new LocalNodeFinder(host, nodes).find().map(NodeEntry::position).orElse(-1);
    }
}
