package org.gatun.natives.linux;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ResolverTest {
    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "10.77.0.3", "::1", "fd77::3"})
    void shouldResolveNumericAddresses(final String text) {
        assertEquals(List.of(InetAddress.ofLiteral(text)), Resolver.getaddrinfo(text));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "[::1]", "no name at all", "300.1.1.1", "fe80::1%nonsense"})
    void shouldReturnEmptyListForInvalidName(final String text) {
        assertEquals(List.of(), Resolver.getaddrinfo(text));
    }

    @Test
    void shouldKeepTheInterfaceOfALinkLocalAddress() {
        final Inet6Address address =
                (Inet6Address) Resolver.getaddrinfo("fe80::1%lo").getFirst();
        assertEquals(NetworkInterfaces.ifNametoindex("lo"), address.getScopeId());
    }

    @Test
    void shouldReverseResolveLoopbackAddress() {
        assertEquals(
                InetAddress.ofLiteral("127.0.0.1"),
                Resolver.getaddrinfo(Resolver.getnameinfo(InetAddress.ofLiteral("127.0.0.1")))
                        .getFirst());
        assertNull(Resolver.getnameinfo(InetAddress.ofLiteral("0.0.0.1")));
    }
}
