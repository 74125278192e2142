package org.gatun.engine.transport.knet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.util.List;
import org.gatun.engine.config.model.KnetLink;
import org.gatun.engine.transport.knet.link.LinkCounters;
import org.gatun.engine.transport.knet.link.LinkTable;
import org.gatun.engine.transport.libknet.KnetNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JavaKnetLinkStatusTest {
    @TempDir
    Path directory;

    /** The first node of a cluster runs alone until others are added, and its link status must still be visible. */
    @Test
    void shouldShowLoopbackLinkInSingleNodeCluster() {
        final LinkTable table = new LinkTable(new FakeNetwork(), Arena.ofAuto(), 1);
        final JavaKnetLinkStatus view = new JavaKnetLinkStatus(1, table, null, null, new LinkCounters());
        table.apply(KnetNode.settings(directory, 1, 1, 5405, ""), 0);
        final KnetLink own = new KnetLink(1, 0);
        assertEquals(List.of(own), view.all());
        assertTrue(view.state(own).up());
        assertEquals("127.0.0.1", view.state(own).source());
        table.apply(KnetNode.settings(directory, 1, 2, 5405, ""), 0);
        assertEquals(List.of(own, new KnetLink(2, 0)), view.all());
        table.apply(KnetNode.settings(directory, 1, 1, 5405, ""), 0);
        assertEquals(List.of(own), view.all());
    }
}
