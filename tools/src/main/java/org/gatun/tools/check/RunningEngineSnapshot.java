package org.gatun.tools.check;

import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.gatun.client.Cmap;
import org.gatun.client.CmapMap;
import org.gatun.client.CmapValue;
import org.gatun.client.CsException;
import org.gatun.client.VoteQuorum;
import org.gatun.client.VoteQuorumInfo;
import org.gatun.client.VoteQuorumListener;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.cmap.ConfigValueType;
import org.gatun.engine.config.model.SharedKey;
import org.gatun.engine.service.MemberCmapKeys;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.tools.observe.ResponseTimeout;

/**
 * A snapshot of the state of the local Gatun or C corosync engine.
 *
 * @param keys the cmap keys of its configuration and runtime state
 * @param statistics the statistics of the knet links, the ring and the engine
 * @param deviceVotes whether a quorum device casts its votes for this partition
 */
public record RunningEngineSnapshot(ConfigMap keys, ConfigMap statistics, boolean deviceVotes) {
    /** The key that holds this node's position in the nodelist. */
    static final String LOCAL_POSITION = "nodelist.local_node_pos";

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /**
     * Queries the local engine.
     *
     * @return the snapshot, or empty if no engine is running
     * @throws CsException if the engine is still starting or denies access, or with TIMEOUT if it is hung
     */
    public static Optional<RunningEngineSnapshot> query(final IpcEndpoint endpoint) throws CsException {
        final ResponseTimeout timeout = new ResponseTimeout(TIMEOUT);
        final FutureTask<Optional<RunningEngineSnapshot>> result =
                new FutureTask<>(() -> queryBlocking(endpoint, timeout));
        Thread.ofPlatform().daemon().name("engine").start(result);
        return timeout.await(result);
    }

    private static Optional<RunningEngineSnapshot> queryBlocking(
            final IpcEndpoint endpoint, final ResponseTimeout timeout) throws CsException {
        timeout.onQueryStart();
        try (Cmap config = Cmap.open(endpoint, CmapMap.ICMAP);
                Cmap statistics = Cmap.open(endpoint, CmapMap.STATS)) {
            return Optional.of(new RunningEngineSnapshot(
                    read(config, timeout, ""),
                    read(statistics, timeout, "stats.knet.", "stats.engine.", "stats.srp.", "stats.schedmiss."),
                    hasDeviceVotes(endpoint)));
        } catch (final CsException e) {
            if (e.error() == CsError.NOT_EXIST || e.error() == CsError.LIBRARY) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private static ConfigMap read(final Cmap map, final ResponseTimeout timeout, final String... prefixes)
            throws CsException {
        final ConfigMap copy = new ConfigMap();
        for (final String prefix : prefixes) {
            for (final String key : map.keys(prefix)) {
                final Optional<CmapValue> value = map.find(key);
                timeout.onResponse();
                if (value.isPresent()) {
                    copy.put(
                            key,
                            ConfigValue.fromBytes(
                                    ConfigValueType.of(value.get().type().number()),
                                    value.get().bytes()));
                }
            }
        }
        return copy;
    }

    private static boolean hasDeviceVotes(final IpcEndpoint endpoint) throws CsException {
        try (VoteQuorum votes = VoteQuorum.open(endpoint, new VoteQuorumListener() {})) {
            return votes.info(0).has(VoteQuorumInfo.Flag.QDEVICE_CAST_VOTE);
        } catch (final CsException e) {
            if (e.error() == CsError.NOT_EXIST || e.error() == CsError.LIBRARY) {
                // votequorum is not the quorum provider.
                return false;
            }
            throw e;
        }
    }

    /** Returns true if the engine is Gatun, recognized by statistics that C corosync lacks. */
    boolean isGatun() {
        return statistics.iterate("stats.engine.").next() != null;
    }

    /** Returns the local node's position in the nodelist. */
    long localPosition() {
        return keys.getU32(LOCAL_POSITION, 0);
    }

    /** Returns the local node id, or 0 if there is no nodelist. */
    int localNodeId() {
        return (int) keys.getU32("nodelist.node." + localPosition() + ".nodeid", 0);
    }

    /** Returns the node ids of the ring's members. */
    Set<Integer> members() {
        final Set<Integer> members = new HashSet<>();
        for (final String key : keys.list(MemberCmapKeys.PREFIX)) {
            final int nodeId = MemberCmapKeys.nodeOfStatus(key);
            if (nodeId != 0 && MemberCmapKeys.JOINED.equals(keys.getString(key))) {
                members.add(nodeId);
            }
        }
        return members;
    }

    /** Returns the number of nodes in the ring. */
    public int memberCount() {
        return members().size();
    }

    /** Returns the number of token timeouts in the operational state. */
    public long lostTokens() {
        return statistics.getU64("stats.srp.operational_token_lost", 0);
    }

    /**
     * Returns the longest pause that the engine has recorded, in milliseconds. C corosync records only pauses that are
     * close to its token timeout.
     */
    public double longestPauseMs() {
        double longest = statistics.getU64("stats.engine.max_cycle_time_us", 0) / 1000.0;
        for (final String key : statistics.list("stats.schedmiss.")) {
            if (key.endsWith(".delay")) {
                longest = Math.max(longest, statistics.get(key).asFloat());
            }
        }
        return longest;
    }

    /**
     * Returns the authkey's {@link SharedKey#fingerprint}, or {@code null} if the engine does not publish it, as
     * with C corosync.
     */
    String keyFingerprint() {
        return statistics.getString("stats.engine.key_fingerprint");
    }

    /** Returns true if knet is connected to a node over the given link. */
    boolean isConnected(final int nodeId, final int link) {
        return statistics.getU8("stats.knet.node" + Integer.toUnsignedString(nodeId) + ".link" + link + ".connected", 0)
                != 0;
    }
}
