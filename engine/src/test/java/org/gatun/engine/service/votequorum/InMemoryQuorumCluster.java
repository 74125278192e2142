package org.gatun.engine.service.votequorum;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.service.TestConnection;
import org.gatun.engine.service.TestNode;
import org.gatun.engine.service.TestRing;
import org.gatun.engine.service.quorum.QuorumService;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.message.RequestHeader;
import org.gatun.ipc.message.ResponseHeader;
import org.gatun.ipc.message.VoteQuorumMessages;

/**
 * A test cluster that runs the quorum services on an in-memory ring. All nodes share one nodelist and one quorum
 * section. Node ids are consecutive, and start at 1 by default.
 */
final class InMemoryQuorumCluster {
    private static final long MS = 1_000_000L;

    private final TestRing ring = new TestRing();
    private final TreeMap<Integer, TestNode> nodes = new TreeMap<>();
    private final TreeMap<Integer, TestConnection> clients = new TreeMap<>();
    private final int[] votes;
    private final Map<String, ConfigValue> options;
    private int firstId = 1;
    private long nowMs;

    private InMemoryQuorumCluster(final int[] votes, final Map<String, ConfigValue> options) {
        this.votes = votes;
        this.options = options;
    }

    /** Creates a cluster of stopped nodes with one vote each. */
    static InMemoryQuorumCluster of(final int size, final Map<String, ConfigValue> options) {
        final int[] votes = new int[size];
        Arrays.fill(votes, 1);
        return new InMemoryQuorumCluster(votes, options);
    }

    /** Creates a cluster of stopped nodes with the given votes. */
    static InMemoryQuorumCluster weighted(final Map<String, ConfigValue> options, final int... votes) {
        return new InMemoryQuorumCluster(votes, options);
    }

    /** Sets the id of the first node in the nodelist. Call it before starting a node. */
    InMemoryQuorumCluster numberedFrom(final int id) {
        firstId = id;
        return this;
    }

    static ConfigValue on() {
        return ConfigValue.ofU8(1);
    }

    static ConfigValue u32(final long value) {
        return ConfigValue.ofU32(value);
    }

    static ConfigValue text(final String value) {
        return ConfigValue.ofString(value);
    }

    /** Starts or restarts nodes with fresh in-memory state. They are not in any ring yet. */
    InMemoryQuorumCluster start(final int... ids) {
        for (final int id : ids) {
            final TestNode node = new TestNode(ring, id);
            final ConfigMap config = node.config();
            config.put("quorum.provider", text("corosync_votequorum"));
            options.forEach((key, value) -> config.put("quorum." + key, value));
            if (options.containsKey("state_dir")) {
                config.put("system.state_dir", options.get("state_dir"));
            }
            for (int i = 0; i < votes.length; i++) {
                config.put("nodelist.node." + i + ".nodeid", u32(Integer.toUnsignedLong(firstId + i)));
                config.put("nodelist.node." + i + ".quorum_votes", u32(votes[i]));
            }
            config.put("nodelist.local_node_pos", u32(id - firstId));
            node.manager().load(new QuorumService());
            nodes.put(id, node);
            clients.remove(id);
        }
        return this;
    }

    /** Forms a ring of the given nodes and runs it until it is idle. */
    InMemoryQuorumCluster ring(final int... ids) {
        ring.install(ids);
        ring.run();
        return this;
    }

    /** Advances the clock on all nodes. */
    InMemoryQuorumCluster advance(final long milliseconds) {
        nowMs += milliseconds;
        nodes.values().forEach(node -> node.doWork(nowMs * MS));
        ring.run();
        return this;
    }

    /** Stops one node gracefully and forms a ring of the remaining nodes. */
    InMemoryQuorumCluster leave(final int id, final int... remaining) {
        nodes.get(id).manager().stop(() -> {});
        ring.run();
        return ring(remaining);
    }

    TestNode node(final int id) {
        return nodes.get(id);
    }

    TestRing wire() {
        return ring;
    }

    TestConnection client(final int id) {
        return clients.computeIfAbsent(id, missing -> node(id).connect(VoteQuorumService.ID, 100 + id));
    }

    /** Sends a short votequorum request with two integer arguments after the header. */
    MemorySegment call(final int id, final int request, final int first, final int second) {
        final MemorySegment message = MemorySegment.ofArray(new byte[VoteQuorumMessages.ARGUMENT_REQUEST_LENGTH]);
        RequestHeader.put(message, 0, request, (int) message.byteSize());
        Marshal.putInt(message, VoteQuorumMessages.ARGUMENT, first);
        Marshal.putInt(message, VoteQuorumMessages.SET_VOTES_NODE, second);
        return send(id, message);
    }

    /** Submits a request, runs the ring until it is idle and returns the response. */
    MemorySegment send(final int id, final MemorySegment message) {
        node(id).request(VoteQuorumService.ID, client(id), message);
        ring.run();
        return client(id).response();
    }

    CsError setExpected(final int id, final int expected) {
        return error(call(id, VoteQuorumMessages.SET_EXPECTED, expected, 0));
    }

    CsError setVotes(final int id, final int of, final int newVotes) {
        return error(call(id, VoteQuorumMessages.SET_VOTES, newVotes, of));
    }

    static CsError error(final MemorySegment response) {
        return CsError.of(ResponseHeader.error(response, 0));
    }

    /** Returns a node's get-info response about itself. */
    MemorySegment info(final int id) {
        return call(id, VoteQuorumMessages.GET_INFO, 0, 0);
    }

    boolean isQuorate(final int id) {
        return (flags(id) & VoteQuorumMessages.INFO_FLAG_QUORATE) != 0;
    }

    int flags(final int id) {
        return Marshal.getInt(info(id), VoteQuorumMessages.INFO_FLAGS);
    }

    /**
     * Returns a node's view as text: "yes" or "no" for quorate, expected votes, highest expected, total votes, quorum.
     */
    String view(final int id) {
        final MemorySegment info = info(id);
        return (isQuorate(id) ? "yes " : "no ")
                + Marshal.getInt(info, VoteQuorumMessages.INFO_EXPECTED)
                + ' '
                + Marshal.getInt(info, VoteQuorumMessages.INFO_HIGHEST)
                + ' '
                + Marshal.getInt(info, VoteQuorumMessages.INFO_TOTAL)
                + ' '
                + Marshal.getInt(info, VoteQuorumMessages.INFO_QUORUM);
    }

    /** Asserts that each of the given nodes has the given view. */
    InMemoryQuorumCluster expect(final String view, final int... ids) {
        for (final int id : ids) {
            assertEquals(view, view(id), "quorate expected highest total quorum, of node " + id);
        }
        return this;
    }
}
