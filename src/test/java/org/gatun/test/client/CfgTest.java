package org.gatun.test.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.gatun.client.Cfg;
import org.gatun.client.CfgShutdown;
import org.gatun.client.Cmap;
import org.gatun.client.CmapMap;
import org.gatun.client.CmapValue;
import org.gatun.ipc.api.CsError;
import org.gatun.test.engines.EngineKind;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the reason passed to a shutdown callback. libcfg hides it, so the API scripts cannot compare it. */
class CfgTest extends MixedRing {
    private static final String TIMEOUT_KEY = "cfg.shutdown_timeout";

    @ParameterizedTest
    @EnumSource
    void shouldDistinguishShutdownRequestFromReplyTimeout(final EngineKind kind) throws Exception {
        final List<String> callbacks = new ArrayList<>();
        try (Cmap cmap = open(node(kind), () -> Cmap.open(ENDPOINT, CmapMap.ICMAP));
                Cfg one = open(
                        node(kind),
                        () -> Cfg.open(ENDPOINT, (shutdown, error) -> callbacks.add("one " + shutdown + " " + error)));
                Cfg two = open(
                        node(kind),
                        () -> Cfg.open(
                                ENDPOINT, (shutdown, error) -> callbacks.add("two " + shutdown + " " + error)))) {
            assertEquals(CsError.OK, cmap.set(TIMEOUT_KEY, CmapValue.ofU32(300)));
            assertEquals(CsError.OK, one.trackStart());
            assertEquals(CsError.OK, two.trackStart());
            assertEquals(CsError.BUSY, one.tryShutdown(CfgShutdown.REQUEST));
            await("the shutdown request", two::dispatch, () -> callbacks.size() == 1);
            await("the second callback", one::dispatch, () -> callbacks.size() == 2);
            assertEquals(List.of("two REQUEST OK", "one REQUEST TIMEOUT"), callbacks);
            assertEquals(CsError.OK, cmap.delete(TIMEOUT_KEY));
        }
    }
}
