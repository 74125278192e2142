package org.gatun.engine.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.gatun.engine.FuzzInput;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.service.cfg.CfgService;
import org.gatun.engine.service.cmap.CmapService;
import org.gatun.engine.service.cpg.CpgService;
import org.gatun.engine.service.quorum.QuorumService;
import org.gatun.engine.service.votequorum.VoteQuorumService;
import org.gatun.engine.totem.GroupName;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.CpgMessages;
import org.gatun.ipc.message.RequestHeader;
import org.gatun.ipc.message.ResponseHeader;

/**
 * Fuzzes the services of a two-node ring with peer messages and client requests, interleaved with membership changes
 * and clock advances. Checks that nothing throws, no request gets two responses, the ring becomes idle, and a new
 * client is served afterwards.
 */
final class ServiceFuzzTest {
    private static final int[] SERVICES = {
        CmapService.ID, CfgService.ID, CpgService.ID, QuorumService.ID, VoteQuorumService.ID
    };
    private static final int STEPS_MAX = 100;
    private static final int ROUNDS_MAX = 1000;
    private static final int NODES = 2;
    private static final int BIG = 128;
    private static final long UNIT_NS = 100_000_000L;

    private static final Path STATE = temporaryDirectory();

    private final TestRing ring = new TestRing();
    private final List<TestNode> nodes = new ArrayList<>();
    private final TestConnection[] clients = new TestConnection[SERVICES.length];
    private int pid;
    private long nowNs;

    @FuzzTest
    void shouldSurviveMessages(final byte[] bytes) throws IOException {
        Files.deleteIfExists(STATE.resolve("ev_tracking"));
        final FuzzInput input = new FuzzInput(bytes);
        final int options = input.u8();
        nodes.clear();
        nowNs = 0;
        pid = 0;
        for (int id = 1; id <= NODES; id++) {
            nodes.add(node(id, options));
        }
        ring.install(1, NODES);
        runUntilIdle();
        for (int i = 0; i < SERVICES.length; i++) {
            connect(i);
        }
        for (int i = 0; i < STEPS_MAX && input.hasRemaining(); i++) {
            step(input);
        }
        ring.install(1, NODES);
        runUntilIdle();
        assertEquals(0, nodes.get(0).ring().reserved());
        final TestConnection late = nodes.get(0).connect(CpgService.ID, 1);
        final MemorySegment join = MemorySegment.ofArray(new byte[CpgMessages.JOIN_LENGTH]);
        CpgMessages.putJoin(join, 0, new byte[] {'l', 'a', 't', 'e'}, 1, 0);
        assertEquals(CsError.OK.code(), ResponseHeader.error(nodes.get(0).call(CpgService.ID, late, join), 0));
    }

    private static Path temporaryDirectory() {
        try {
            final Path directory = Files.createTempDirectory("gatun-fuzz");
            // Deleted in reverse order.
            directory.toFile().deleteOnExit();
            directory.resolve("ev_tracking").toFile().deleteOnExit();
            return directory;
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private TestNode node(final int id, final int options) {
        final TestNode node = new TestNode(ring, id);
        node.config().put("system.state_dir", ConfigValue.ofString(STATE.toString()));
        node.config().readOnlyKey("system.state_dir");
        if ((options & 1) == 0) {
            node.config().put("quorum.provider", ConfigValue.ofString("corosync_votequorum"));
            node.config().put("quorum.expected_votes", ConfigValue.ofU32(3));
            node.config().put("quorum.wait_for_all", ConfigValue.ofU8(1));
            if ((options & 2) != 0) {
                node.config().put("quorum.device.model", ConfigValue.ofString("net"));
                node.config().put("quorum.device.votes", ConfigValue.ofU32(1));
            } else {
                node.config().put("quorum.last_man_standing", ConfigValue.ofU8(options >> 2 & 1));
                node.config().put("quorum.auto_tie_breaker", ConfigValue.ofU8(options >> 3 & 1));
                node.config().put("quorum.allow_downscale", ConfigValue.ofU8(options >> 4 & 1));
            }
        }
        node.manager().load(new CmapService(node.statistics()));
        node.manager().load(new CfgService());
        node.manager().load(new CpgService());
        node.manager().load(new QuorumService());
        return node;
    }

    private void connect(final int index) {
        if (nodes.get(0).manager().dispatcher().accept(SERVICES[index], 0, 0) == ClientRequestDispatcher.ACCEPTED) {
            clients[index] = nodes.get(0).connect(SERVICES[index], ++pid);
            clients[index].discardEvents();
        } else {
            clients[index] = null;
        }
    }

    private void step(final FuzzInput input) {
        final int opcode = input.u8();
        final int index = (opcode >> 3 & 15) % SERVICES.length;
        switch (opcode & 7) {
            case 0 ->
                deliver(opcode, GroupName.SERVICES, input.u8(), SERVICES[index] << 16 | input.u8(), input.block());
            case 1 -> deliver(opcode, GroupName.SYNC, input.u8(), input.u8(), input.block());
            case 2 -> request(index, input.u8(), input.block());
            case 3 -> deliver(opcode, GroupName.SERVICES, input.u8(), input.i32(), input.block());
            case 4 -> ring.round();
            case 5 -> {
                if (index == 0) {
                    ring.install(1);
                } else {
                    ring.install(1, NODES);
                }
            }
            case 6 -> {
                advance(UNIT_NS * input.u8());
            }
            default -> {
                if (clients[index] != null) {
                    nodes.get(0).manager().dispatcher().disconnected(SERVICES[index], clients[index]);
                }
                connect(index);
            }
        }
    }

    private void advance(final long ns) {
        nowNs += ns;
        nodes.forEach(node -> node.doWork(nowNs));
    }

    /**
     * Rotates the token and advances time until no node has anything to send. Time must pass because a node may be
     * waiting for a quorum device.
     */
    private void runUntilIdle() {
        int rounds = 0;
        while (ring.round()) {
            advance(UNIT_NS);
            rounds++;
            assertTrue(rounds < ROUNDS_MAX, "the ring does not become idle");
        }
    }

    private void deliver(final int opcode, final GroupName group, final int from, final int id, final byte[] body) {
        final byte[] message = new byte[RequestHeader.LENGTH + body.length];
        System.arraycopy(body, 0, message, RequestHeader.LENGTH, body.length);
        final MemorySegment segment = MemorySegment.ofArray(message);
        RequestHeader.put(segment, 0, id, message.length);
        nodes.get(0).manager().onDeliver(group, from, segment, 0, message.length, (opcode & BIG) != 0);
    }

    private void request(final int index, final int id, final byte[] body) {
        final TestConnection client = clients[index];
        if (client == null || SERVICES[index] == CpgService.ID && id == CpgMessages.ZERO_COPY_ALLOC) {
            // Skipped: this request maps and deletes a file, and the fuzzer could name any file on this machine.
            return;
        }
        final byte[] message = new byte[RequestHeader.LENGTH + body.length];
        System.arraycopy(body, 0, message, RequestHeader.LENGTH, body.length);
        final MemorySegment segment = MemorySegment.ofArray(message);
        RequestHeader.put(segment, 0, id, message.length);
        final int before = client.responses().size();
        nodes.get(0).manager().dispatcher().request(SERVICES[index], client, segment, 0, message.length);
        assertTrue(client.responses().size() <= before + 1, "two responses to one request");
    }
}
