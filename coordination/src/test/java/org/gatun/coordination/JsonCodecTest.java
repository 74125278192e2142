package org.gatun.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.Serializable;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Currency;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class JsonCodecTest {
    private sealed interface Shape {}

    private sealed interface Round extends Shape {}

    private record Circle(int radius) implements Round {
        @SuppressWarnings("unused") // Looks like a getter, but is no component.
        public boolean isEmpty() {
            return radius == 0;
        }
    }

    private record Dot() implements Round {}

    private enum Blank implements Shape {
        BLANK
    }

    private record Drawing(Shape first, List<Shape> list, Map<String, Set<Shape>> layers, Instant time)
            implements Shape {}

    private record Before(String name) {}

    private record After(String name, @Nullable String note, Optional<String> owner) {}

    private record Counted(String name, int count) {}

    private record ByRecord(Map<Before, Integer> counts) {}

    private record Times(ZonedDateTime zoned, OffsetDateTime offset, BigDecimal amount, Map<UUID, Duration> delays) {}

    private record Loose(Map<String, @Nullable Object> values) {}

    private interface Open {}

    private record Extension(int size) implements Open {}

    private record Extensible(Open part) {}

    public static class Account {
        public String name = "a";
        long balance = 1;
    }

    @SuppressWarnings("serial")
    public static class Cart extends ArrayList<String> {
        long cents = 1;
    }

    @SuppressWarnings("serial")
    public static class Prices extends HashMap<String, Long> {
        String currency = "EUR";
    }

    private record Shop(List<Account> accounts, List<List<String>> carts, List<Map<String, Long>> prices) {}

    private record Index<K>(Map<K, String> names) {}

    private enum Money {
        USD,
        CAD {
            @Override
            int digits() {
                return 3;
            }
        };

        int digits() {
            return 2;
        }

        @Override
        public String toString() {
            return "$";
        }
    }

    private record Wallet(Money one, List<Money> list, EnumSet<Money> set, Map<Money, Currency> keys) {}

    private record Numbers(byte a, Short b, char c, float d, Double e, BigInteger f, List<Long> g, OptionalInt h) {}

    private record Containers(
            Deque<Optional<String>> a, NavigableMap<Long, URI> b, Set<Map<String, LocalDate>> c, Optional<Shape> d) {}

    private record Amount(Number value) {}

    private record Id(Serializable value) {}

    private record Items(Collection<String> names) {}

    private record ByAmount(Map<BigDecimal, String> names) {}

    private record ByCurrency(Map<Currency, String> names) {}

    private record ByPath(Map<Path, String> names) {}

    private sealed interface Ambiguous {
        record Dot() implements Ambiguous {}

        interface Other {
            record Dot() implements Ambiguous {}
        }
    }

    private static <T> String text(final Class<T> type, final T value) throws IOException {
        return new String(Codec.json(type).encode(value), UTF_8);
    }

    private static <T> T parse(final Class<T> type, final String text) throws IOException {
        return Codec.json(type).decode(text.getBytes(UTF_8));
    }

    @Test
    void shouldRoundTripSealedInterfacesWithoutAnnotations() throws IOException {
        assertEquals("{\"@type\":\"Circle\",\"radius\":2}", text(Shape.class, new Circle(2)));
        final List<Shape> shapes = List.of(new Dot(), new Circle(0), Blank.BLANK);
        final Shape drawing = new Drawing(new Dot(), shapes, Map.of("a", Set.copyOf(shapes)), Instant.EPOCH);
        assertEquals(drawing, parse(Shape.class, text(Shape.class, drawing)));
        assertEquals(new Circle(2), parse(Circle.class, text(Circle.class, new Circle(2))));
    }

    @Test
    void shouldEncodeEqualMapsAndSetsIdentically() throws IOException {
        final LinkedHashSet<Shape> set = new LinkedHashSet<>(List.of(new Dot(), new Circle(1), new Circle(2)));
        final LinkedHashMap<String, Set<Shape>> map = new LinkedHashMap<>();
        map.put("a", set);
        map.put("b", Set.of());
        final LinkedHashMap<String, Set<Shape>> reversed = new LinkedHashMap<>(map.reversed());
        reversed.put("a", set.reversed());
        assertEquals(
                text(Shape.class, new Drawing(new Dot(), List.of(), map, Instant.EPOCH)),
                text(Shape.class, new Drawing(new Dot(), List.of(), reversed, Instant.EPOCH)));
    }

    @Test
    void shouldAcceptNewComponentsOnlyWhileTheyAreUnused() throws IOException {
        final String old = text(Before.class, new Before(""));
        assertEquals(old, text(After.class, new After("", null, Optional.empty())));
        assertEquals(new After("", null, Optional.empty()), parse(After.class, old));
        assertEquals(new Counted("", 0), parse(Counted.class, old));
        final String used = text(After.class, new After("", "urgent", Optional.empty()));
        final IOException failure = assertThrows(IOException.class, () -> parse(Before.class, used));
        assertTrue(failure.toString().contains("\"note\""), failure::toString);
    }

    @Test
    void shouldKeepNullValuesOfMaps() throws IOException {
        assertEquals("{\"values\":{\"a\":null}}", text(Loose.class, new Loose(Collections.singletonMap("a", null))));
    }

    @Test
    void shouldRejectClassNamesAndMalformedText() {
        for (final String text : List.of(
                "",
                "null",
                "{}",
                "{\"@type\":\"Dot\"} 1",
                "{\"@type\":\"Before\"}",
                "{\"@type\":\"" + Dot.class.getName() + "\"}",
                "[".repeat(100_000))) {
            assertThrows(IOException.class, () -> parse(Shape.class, text));
        }
    }

    @Test
    void shouldKeepTimeZonesAndScales() throws IOException {
        final ZonedDateTime time = Instant.EPOCH.atZone(ZoneId.of("Europe/Oslo"));
        final Times times = new Times(
                time, time.toOffsetDateTime(), new BigDecimal("1.10"), Map.of(new UUID(1, 2), Duration.ofNanos(1)));
        assertEquals(times, parse(Times.class, text(Times.class, times)));
    }

    @Test
    void shouldNotEncodeWhatItCannotDecode() {
        assertThrows(IOException.class, () -> text(ByRecord.class, new ByRecord(Map.of(new Before("a"), 1))));
        assertThrows(IOException.class, () -> text(Loose.class, new Loose(Map.of("a", 1L))));
        assertThrows(IOException.class, () -> text(Amount.class, new Amount(1L)));
        assertThrows(IOException.class, () -> text(Index.class, new Index<>(Map.of(7L, "a"))));
        assertThrows(IOException.class, () -> text(Id.class, new Id(new UUID(1, 2))));
        assertThrows(IOException.class, () -> text(Items.class, new Items(Set.of("a"))));
        assertThrows(IOException.class, () -> text(Extensible.class, new Extensible(new Extension(1))));
    }

    static Stream<Object> lossyValues() {
        return Stream.of(
                new Account(),
                new Shop(List.of(new Account()), List.of(), List.of()),
                new Shop(List.of(), List.of(new Cart()), List.of()),
                new Shop(List.of(), List.of(), List.of(new Prices())),
                Path.of("relative"),
                Pattern.compile("a", Pattern.CASE_INSENSITIVE),
                new PriorityQueue<>(),
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 80));
    }

    @ParameterizedTest
    @MethodSource("lossyValues")
    void shouldNotEncodeAClassWhoseFieldsCouldBeLost(final Object value) {
        final IOException failure = assertThrows(IOException.class, () -> roundTrip(value.getClass(), value));
        assertTrue(failure.toString().contains("could change when it is decoded"), failure::toString);
    }

    static Stream<Object> unsuitableKeys() {
        return Stream.of(
                new ByAmount(Map.of(new BigDecimal("1.0"), "a", new BigDecimal("1.00"), "b")),
                new ByCurrency(Map.of(Currency.getInstance("EUR"), "a")),
                new ByPath(Map.of(Path.of("relative"), "a")));
    }

    @ParameterizedTest
    @MethodSource("unsuitableKeys")
    void shouldNotEncodeKeysThatCouldMergeOrChange(final Object value) {
        final IOException failure = assertThrows(IOException.class, () -> roundTrip(value.getClass(), value));
        assertTrue(failure.toString().contains("cannot be the key of a map"), failure::toString);
    }

    static Stream<Object> supportedValues() {
        return Stream.of(
                "",
                Long.MIN_VALUE,
                ZoneOffset.UTC,
                Period.ofDays(1),
                new Wallet(
                        Money.CAD,
                        List.of(Money.USD, Money.CAD),
                        EnumSet.allOf(Money.class),
                        Map.of(Money.USD, Currency.getInstance("USD"), Money.CAD, Currency.getInstance("CAD"))),
                new Numbers(
                        (byte) -1,
                        (short) 1,
                        'c',
                        0.1f,
                        Double.NaN,
                        BigInteger.TEN.pow(40),
                        List.of(1L),
                        OptionalInt.of(1)),
                new Containers(
                        new LinkedList<>(List.of(Optional.of("a"), Optional.empty())),
                        new TreeMap<>(Map.of(1L, URI.create("a:b"))),
                        Set.of(Map.of("a", LocalDate.EPOCH)),
                        Optional.of(new Dot())));
    }

    @ParameterizedTest
    @MethodSource("supportedValues")
    void shouldKeepSupportedValues(final Object value) throws IOException {
        assertEquals(value, roundTrip(value.getClass(), value));
    }

    @Test
    void shouldKeepArrays() throws IOException {
        assertArrayEquals(new byte[] {-1}, roundTrip(byte[].class, new byte[] {-1}));
        assertArrayEquals(new Shape[] {new Dot()}, roundTrip(Shape[].class, new Shape[] {new Dot()}));
    }

    private static <T> T roundTrip(final Class<T> type, final Object value) throws IOException {
        return parse(type, text(type, type.cast(value)));
    }

    @Test
    void shouldRejectSubtypesWithOneSimpleName() {
        final Exception failure = assertThrows(Exception.class, () -> text(Ambiguous.class, new Ambiguous.Dot()));
        assertTrue(failure.toString().contains("the same simple name"), failure::toString);
    }

    @Test
    void shouldNameMissingDependency() throws IOException, ReflectiveOperationException {
        final URL[] module = {Codec.class.getProtectionDomain().getCodeSource().getLocation()};
        try (URLClassLoader loader = new URLClassLoader(module, ClassLoader.getPlatformClassLoader())) {
            final Method json = loader.loadClass(Codec.class.getName()).getMethod("json", Class.class);
            final Throwable failure =
                    assertThrows(InvocationTargetException.class, () -> json.invoke(null, String.class));
            assertEquals(
                    "Codec.json needs tools.jackson.core:jackson-databind, which is missing. On the module path, also require tools.jackson.databind",
                    assertInstanceOf(IllegalStateException.class, failure.getCause())
                            .getMessage());
        }
    }
}
