package org.gatun.engine.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemberCmapKeysTest {
    @ParameterizedTest
    @CsvSource({
        "runtime.members.7.status, 7",
        "runtime.members.4294967295.status, -1",
        "runtime.members.7.ip, 0",
        "runtime.members.status, 0",
        "runtime.members..status, 0",
        "runtime.members.seven.status, 0",
        "runtime.members.4294967296.status, 0",
        "runtime.services.7.status, 0"
    })
    void shouldParseNodeIdFromStatusKey(final String key, final int nodeId) {
        assertEquals(nodeId, MemberCmapKeys.nodeOfStatus(key));
    }
}
