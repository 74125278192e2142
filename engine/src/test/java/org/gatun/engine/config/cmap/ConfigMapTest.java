package org.gatun.engine.config.cmap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.gatun.ipc.api.CsError;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigMapTest {
    private static final int CHANGES = ConfigMap.TRACK_ADD | ConfigMap.TRACK_MODIFY | ConfigMap.TRACK_DELETE;

    private final ConfigMap map = new ConfigMap();
    private final List<String> events = new ArrayList<>();

    private void record(final String key, final int event, final ConfigValue newValue, final ConfigValue oldValue) {
        events.add(event + " " + key + " " + newValue + " " + oldValue);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a.b", "totem.token", "A-Z/0:9_.x", "abc"})
    void shouldAcceptKeyWhenItsCharactersAreAllowed(final String key) {
        assertEquals(CsError.OK, map.set(key, ConfigValue.ofU8(1)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "ab", "a b", "k\u00e4y", "key!", "a{b", "a,b"})
    void shouldRejectKeyThatIsTooShortOrHasInvalidCharacters(final String key) {
        assertEquals(CsError.NAME_TOO_LONG, map.set(key, ConfigValue.ofU8(1)));
        assertEquals(0, map.list("").size());
    }

    @Test
    void shouldLimitKeysTo255Characters() {
        assertEquals(CsError.OK, map.set("k".repeat(255), ConfigValue.ofU8(1)));
        assertEquals(CsError.NAME_TOO_LONG, map.set("k".repeat(256), ConfigValue.ofU8(1)));
    }

    @Test
    void shouldLimitValuesTo16384Bytes() {
        assertEquals(CsError.OK, map.set("big", ConfigValue.ofBinary(new byte[16384])));
        assertEquals(CsError.INVALID_PARAM, map.set("bigger", ConfigValue.ofBinary(new byte[16385])));
    }

    @Test
    void shouldReportEventsInOrderWhenTracked() {
        map.track("a.key", CHANGES, this::record);
        map.set("a.key", ConfigValue.ofU32(1));
        map.set("a.key", ConfigValue.ofU32(1));
        map.set("a.key", ConfigValue.ofString("x"));
        map.set("a.keys", ConfigValue.ofU32(1));
        map.delete("a.key");
        assertEquals(List.of("4 a.key 1 (u32) null", "2 a.key x (str) 1 (u32)", "1 a.key null x (str)"), events);
    }

    @Test
    void shouldReportOnlyRequestedEventsWhenTrackingPrefix() {
        map.track("nodelist.", ConfigMap.TRACK_PREFIX | ConfigMap.TRACK_DELETE, this::record);
        map.track("", ConfigMap.TRACK_PREFIX | ConfigMap.TRACK_ADD, this::record);
        map.set("nodelist.x", ConfigValue.ofU8(1));
        map.set("nodelist.x", ConfigValue.ofU8(2));
        map.set("other.x", ConfigValue.ofU8(2));
        map.delete("other.x");
        map.delete("nodelist.x");
        assertEquals(List.of("4 nodelist.x 1 (u8) null", "4 other.x 2 (u8) null", "1 nodelist.x null 2 (u8)"), events);
    }

    @Test
    void shouldReportNothingWhenTrackIsClosed() {
        final KeySubscription track = map.track("", CHANGES | ConfigMap.TRACK_PREFIX, this::record);
        track.close();
        track.close();
        map.set("some.key", ConfigValue.ofU8(1));
        assertTrue(events.isEmpty());
    }

    @Test
    void shouldNotifyTrackersInSameOrderAsCorosync() {
        final StringBuilder order = new StringBuilder();
        for (final String track : List.of(
                "A:", "b:s", "C:some.", "d:some.key", "E:some.", "F:", "g:some.key", "H:some.key", "I:some.key")) {
            final int prefix = Character.isUpperCase(track.charAt(0)) ? ConfigMap.TRACK_PREFIX : 0;
            map.track(
                    track.substring(2),
                    CHANGES | prefix,
                    (key, event, newValue, oldValue) -> order.append(track.charAt(0)));
        }
        map.set("some.key", ConfigValue.ofU8(1));
        assertEquals("gdHICEFA", order.toString());
    }

    @Test
    void shouldSkipTrackWhenEarlierTrackerClosesIt() {
        final KeySubscription second = map.track("some.key", CHANGES, this::record);
        map.track("some.key", CHANGES, (key, event, newValue, oldValue) -> second.close());
        map.set("some.key", ConfigValue.ofU8(1));
        assertTrue(events.isEmpty());
    }

    @Test
    void shouldIterateInByteOrderWhileKeysAreDeleted() {
        for (final String key : List.of("b.10", "b.2", "B.1", "b_1", "b-1", "c.1", "b.1")) {
            map.set(key, ConfigValue.ofU8(1));
        }
        final List<String> keys = new ArrayList<>();
        final KeyCursor cursor = map.iterate("b");
        for (String key = cursor.next(); key != null; key = cursor.next()) {
            keys.add(key);
            map.delete(key);
        }
        assertEquals(List.of("b-1", "b.1", "b.10", "b.2", "b_1"), keys);
        assertEquals("B.1", map.iterate("").next());
    }

    @ParameterizedTest
    @CsvSource({
        "U8,255,1,0",
        "U8,0,-1,255",
        "I8,127,1,-128",
        "U16,65535,2,1",
        "I32,-1,-1,-2",
        "U32,4294967295,1,0",
        "I64,-1,1,0",
        "U64,-1,1,0",
        "I16,5,0,5"
    })
    void shouldWrapAroundWhenAdjustOverflows(
            final ConfigValueType type, final long start, final int step, final long expected) {
        map.set("n.n", ConfigValue.ofInteger(type, start));
        assertEquals(CsError.OK, map.adjust("n.n", step));
        assertEquals(ConfigValue.ofInteger(type, expected), map.get("n.n"));
        assertEquals(expected, map.get("n.n").asLong());
    }

    @Test
    void shouldRejectAdjustWhenKeyIsMissingOrNotAnInteger() {
        map.set("s.s", ConfigValue.ofString("1"));
        map.set("d.d", ConfigValue.ofDouble(1));
        assertEquals(CsError.INVALID_PARAM, map.adjust("s.s", 1));
        assertEquals(CsError.INVALID_PARAM, map.adjust("d.d", 1));
        assertEquals(CsError.NOT_EXIST, map.adjust("x.x", 1));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "runtime.services.cpg.0.rx",
                "system.x",
                "nodelist.node.0.nodeid",
                "totem.transport",
                "quorum.wait_for_all"
            })
    void shouldRejectClientWritesWhenKeyIsReadOnly(final String key) {
        map.readOnlyKey("quorum.wait_for_all");
        map.put(key, ConfigValue.ofU32(1));
        assertEquals(CsError.ACCESS, map.setByClient(key, ConfigValue.ofU32(2)));
        assertEquals(CsError.ACCESS, map.adjustByClient(key, 1));
        assertEquals(CsError.ACCESS, map.deleteByClient(key));
        assertEquals(CsError.OK, map.delete(key));
    }

    @Test
    void shouldLetClientsWriteWhenKeyIsNotReadOnly() {
        assertEquals(CsError.OK, map.setByClient("totem.token", ConfigValue.ofU32(1)));
        assertEquals(CsError.OK, map.adjustByClient("totem.token", 1));
        assertEquals(2, map.getU32("totem.token", 0));
        assertEquals(7, map.getU16("totem.token", 7));
        assertEquals(CsError.OK, map.deleteByClient("totem.token"));
        assertEquals(CsError.NOT_EXIST, map.deleteByClient("totem.token"));
    }

    @Test
    void shouldShowCounterAsU64WhenRead() {
        final CmapCounter counter = map.counter("runtime.services.cpg.0.rx");
        counter.increment();
        counter.add(41);
        assertEquals(ConfigValue.ofU64(42), map.get("runtime.services.cpg.0.rx"));
        assertEquals(counter, map.counter("runtime.services.cpg.0.rx"));
    }

    @Test
    void shouldReportCounterWithoutOldValueWhenTracked() {
        final CmapCounter early = map.counter("runtime.services.a");
        final KeySubscription track =
                map.track("runtime.", ConfigMap.TRACK_PREFIX | ConfigMap.TRACK_MODIFY, this::record);
        final CmapCounter late = map.counter("runtime.services.b");
        early.increment();
        late.increment();
        track.close();
        early.increment();
        assertEquals(List.of("2 runtime.services.a 1 (u64) null", "2 runtime.services.b 1 (u64) null"), events);
    }

    @Test
    void shouldNotAllocateWhenIncrementingUntrackedCounter() {
        map.track("other.", ConfigMap.TRACK_PREFIX | CHANGES, this::record);
        final CmapCounter counter = map.counter("runtime.services.cpg.0.rx");
        final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        // The thread that triggers a C2 compilation allocates the class's string constants, once, in any round.
        long leastBytes = Long.MAX_VALUE;
        for (int round = 0; round < 10; round++) {
            final long before = threads.getCurrentThreadAllocatedBytes();
            for (int i = 0; i < 100_000; i++) {
                counter.increment();
            }
            leastBytes = Math.min(leastBytes, threads.getCurrentThreadAllocatedBytes() - before);
        }
        assertEquals(0, leastBytes);
        assertEquals(1_000_000, counter.get());
    }

    @Test
    void shouldNotLetClientsFillTheHeap() {
        final ConfigMap keys = new ConfigMap();
        final ConfigValue large = ConfigValue.ofString("x".repeat(16_000));
        int count = 0;
        while (count < 10_000 && keys.setByClient("client." + count, large) == CsError.OK) {
            count++;
        }
        assertTrue(count > 300 && count < 600, "keys: " + count);
        assertEquals(CsError.NO_MEMORY, keys.setByClient("client.more", large));
        assertEquals(CsError.OK, keys.setByClient("client.0", ConfigValue.ofString("short")));
        assertEquals(CsError.OK, keys.set("engine.key", large));
        keys.list("client.").forEach(keys::delete);
        assertEquals(CsError.OK, keys.setByClient("client.more", large));
    }

    @ParameterizedTest
    @ValueSource(strings = {"client.", "quorum.", "runtime.blackbox."})
    void shouldAcceptCommandsAndSettingsAfterAProgramHasFilledTheMap(final String prefix) {
        final ConfigMap keys = new ConfigMap();
        final ConfigValue one = ConfigValue.ofU8(1);
        keys.commandKey("quorum.cancel_wait_for_all");
        int count = 0;
        while (count < 100_000 && keys.setByClient(prefix + count, one) == CsError.OK) {
            count++;
        }
        assertTrue(count > 30_000 && count < 50_000, "keys: " + count);
        assertEquals(CsError.OK, keys.setByClient("quorum.cancel_wait_for_all", one));
        assertEquals(CsError.OK, keys.setByClient("logging.debug", ConfigValue.ofString("on")));
    }

    @ParameterizedTest
    @EnumSource(ConfigValueType.class)
    void shouldLookUpTypeByCode(final ConfigValueType type) {
        assertEquals(type, ConfigValueType.of(type.code()));
        assertNull(ConfigValueType.of(0));
        assertNull(ConfigValueType.of(13));
        assertNull(ConfigValueType.of(-1));
    }

    @Test
    void shouldAcceptOptionalNulButNoTrailingBytesInClientStrings() {
        assertEquals(
                ConfigValue.ofString("abc"),
                ConfigValue.fromBytes(ConfigValueType.STR, "abc".getBytes(StandardCharsets.US_ASCII)));
        assertEquals(
                ConfigValue.ofString("abc"),
                ConfigValue.fromBytes(ConfigValueType.STR, "abc\0".getBytes(StandardCharsets.US_ASCII)));
        assertNull(ConfigValue.fromBytes(ConfigValueType.STR, "abc\0d".getBytes(StandardCharsets.US_ASCII)));
        assertEquals(4, ConfigValue.ofString("abc").length());
        assertNull(ConfigValue.fromBytes(ConfigValueType.U32, new byte[3]));
        assertEquals(
                ConfigValueType.BIN,
                ConfigValue.fromBytes(ConfigValueType.BIN, new byte[0]).type());
    }

    @Property
    void shouldRoundTripIntegersOfEveryType(@ForAll final ConfigValueType type, @ForAll final long number) {
        if (type.isInteger()) {
            final ConfigValue value = ConfigValue.ofInteger(type, number);
            assertEquals(value, ConfigValue.ofInteger(type, value.asLong()));
            assertEquals(value, ConfigValue.fromBytes(type, value.toBytes()));
            if (type.length() < 8) {
                assertTrue(value.asLong() >= type.min() && value.asLong() <= type.max());
            }
        }
    }

    @Property
    void shouldRoundTripFloatingPointValues(@ForAll final float single, @ForAll final double twice) {
        assertEquals(single, ConfigValue.ofFloat(single).asFloat());
        assertEquals(twice, ConfigValue.ofDouble(twice).asDouble());
    }
}
