package org.gatun.natives.linux;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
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

    @Test
    void shouldMatchAddrinfoLayoutInHeaders(@TempDir final Path dir) throws IOException, InterruptedException {
        final Map<String, Long> headerValues = CProgramRunner.run(dir, """
            #include <netdb.h>
            #include <netinet/in.h>
            #include <stddef.h>
            #include <stdio.h>
            #define AT(field) printf(#field " %zu\\n", offsetof(struct addrinfo, field))
            int main(void) {
                printf("size %zu\\nudp %d\\nnamereqd %d\\n", sizeof(struct addrinfo), IPPROTO_UDP, NI_NAMEREQD);
                AT(ai_family); AT(ai_socktype); AT(ai_protocol); AT(ai_addrlen); AT(ai_addr); AT(ai_next);
                return 0;
            }
            """);
        assertEquals(
                Map.of(
                        "size",
                        (long) Resolver.ADDRINFO_SIZE,
                        "udp",
                        (long) Resolver.IPPROTO_UDP,
                        "namereqd",
                        (long) Resolver.NI_NAMEREQD,
                        "ai_family",
                        4L,
                        "ai_socktype",
                        8L,
                        "ai_protocol",
                        12L,
                        "ai_addrlen",
                        16L,
                        "ai_addr",
                        24L,
                        "ai_next",
                        40L),
                headerValues);
    }
}
