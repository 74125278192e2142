package org.gatun.engine.transport.knet.link;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.foreign.Arena;
import java.nio.file.Path;
import org.gatun.engine.NativeBytes;
import org.gatun.engine.transport.knet.FakeNetwork;
import org.gatun.engine.transport.knet.frame.KnetFragmentAssembler;
import org.gatun.engine.transport.knet.frame.KnetFrame;
import org.gatun.engine.transport.libknet.KnetNode;
import org.gatun.natives.memory.SegmentView;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LinkTableTest {
    @TempDir
    Path directory;

    private long allocatedBytes;
    private final LinkTable table = new LinkTable(
            new FakeNetwork(),
            (bytes, alignment) -> {
                allocatedBytes += bytes;
                return Arena.ofAuto().allocate(bytes, alignment);
            },
            1);

    /**
     * Reloads with the given node count and port, then starts the maximum number of incomplete messages for each peer.
     */
    private void reload(final int nodes, final int port) {
        table.apply(KnetNode.settings(directory, 1, nodes, port, ""), 0);
        final byte[] frame = new byte[KnetFrame.PAYLOAD];
        final SegmentView payload = NativeBytes.allocate(1);
        frame[KnetFrame.FRAGMENTS] = 2;
        frame[KnetFrame.FRAGMENT] = 1;
        for (final KnetPeer peer : table.peers()) {
            for (int number = 1; number <= KnetFragmentAssembler.MAX_INCOMPLETE_MESSAGES; number++) {
                assertEquals(0, peer.reassembly.add(number, frame, payload, 0, 1, 1, 0));
            }
        }
    }

    @Test
    void shouldNotGrowMemoryWhenNodesAndLinksChangeRepeatedly() {
        reload(3, 5405);
        final long before = allocatedBytes;
        assertEquals(2L * KnetFragmentAssembler.MAX_INCOMPLETE_MESSAGES * KnetFrame.MESSAGE_MAX, before);
        for (int port = 5406; port < 5416; port++) {
            reload(2, port);
            reload(3, port);
        }
        assertEquals(before, allocatedBytes);
    }
}
