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
import org.gatun.engine.config.ConfigMap;
import org.gatun.engine.config.CryptoSettings;
import org.gatun.engine.config.KeyCursor;
import org.gatun.engine.config.Value;
import org.gatun.engine.config.ValueType;
import org.gatun.engine.service.MemberKeys;
import org.gatun.ipc.IpcEndpoint;
import org.gatun.ipc.message.CsError;
import org.gatun.tools.observe.EngineReader;

/**
 * What the engine of this host, of either kind, says of itself at one moment.
 *
 * @param keys        its map of configuration and state
 * @param statistics  those of knet's links, of the ring and of the engine itself
 * @param deviceVotes whether a quorum device gives its votes to this partition
 */
public record RunningEngine(ConfigMap keys, ConfigMap statistics, boolean deviceVotes) {
    /** Where this node stands in the nodelist. */
    static final String LOCAL_POSITION = "nodelist.local_node_pos";

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /**
     * Asks the engine.
     *
     * @return empty if none runs
     * @throws CsException it is starting, or this user may not ask it; TIMEOUT = it hangs
     */
    public static Optional<RunningEngine> ask(final IpcEndpoint endpoint) throws CsException {
        final FutureTask<Optional<RunningEngine>> answer = new FutureTask<>(() -> askAndWait(endpoint));
        Thread.ofPlatform().daemon().name("engine").start(answer);
        return EngineReader.await(answer, TIMEOUT);
    }

    private static Optional<RunningEngine> askAndWait(final IpcEndpoint endpoint) throws CsException {
        try (Cmap config = Cmap.open(endpoint, CmapMap.ICMAP); Cmap statistics = Cmap.open(endpoint, CmapMap.STATS)) {
            return Optional.of(new RunningEngine(read(config, ""),
                read(statistics, "stats.knet.", "stats.engine.", "stats.srp.", "stats.schedmiss."),
                hasDeviceVotes(endpoint)));
        } catch (final CsException e) {
            if (e.error() == CsError.NOT_EXIST || e.error() == CsError.LIBRARY) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private static ConfigMap read(final Cmap map, final String... prefixes) throws CsException {
        final ConfigMap copy = new ConfigMap();
        for (final String prefix : prefixes) {
            for (final String key : map.keys(prefix)) {
                final Optional<CmapValue> value = map.find(key);
                if (value.isPresent()) {
                    copy.put(key, Value.fromBytes(ValueType.of(value.get().type().number()), value.get().bytes()));
                }
            }
        }
        return copy;
    }

    private static boolean hasDeviceVotes(final IpcEndpoint endpoint) throws CsException {
        try (VoteQuorum votes = VoteQuorum.open(endpoint, new VoteQuorumListener() { })) {
            return votes.info(0).has(VoteQuorumInfo.Flag.QDEVICE_CAST_VOTE);
        } catch (final CsException e) {
            if (e.error() == CsError.NOT_EXIST || e.error() == CsError.LIBRARY) {
                // Another quorum provider, or none.
                return false;
            }
            throw e;
        }
    }

    /** Whether it is Gatun: C corosync has no such figures. */
    boolean isGatun() {
        return statistics.iterate("stats.engine.").next() != null;
    }

    /** Which entry of the nodelist is its node. */
    long localPosition() {
        return keys.getU32(LOCAL_POSITION, 0);
    }

    /** The id of its node; 0 if there is no nodelist. */
    int ownId() {
        return (int)keys.getU32("nodelist.node." + localPosition() + ".nodeid", 0);
    }

    /** The node ids of the ring's members. */
    Set<Integer> members() {
        final Set<Integer> members = new HashSet<>();
        final KeyCursor cursor = keys.iterate(MemberKeys.PREFIX);
        for (String key = cursor.next(); key != null; key = cursor.next()) {
            final int nodeId = MemberKeys.nodeOfStatus(key);
            if (nodeId != 0 && MemberKeys.JOINED.equals(keys.getString(key))) {
                members.add(nodeId);
            }
        }
        return members;
    }

    /** How many nodes the ring has. */
    public int memberCount() {
        return members().size();
    }

    /** How often the ring was lost to this node, as no token came. */
    public long lostTokens() {
        return statistics.getU64("stats.srp.operational_token_lost", 0);
    }

    /**
     * The longest time for which the engine did not come to its work, as far as it tells: a C node only tells pauses
     * that are nearly as long as its token timeout.
     */
    public double longestPauseMs() {
        double longest = statistics.getU64("stats.engine.max_cycle_time_us", 0) / 1000.0;
        final KeyCursor cursor = statistics.iterate("stats.schedmiss.");
        for (String key = cursor.next(); key != null; key = cursor.next()) {
            if (key.endsWith(".delay")) {
                longest = Math.max(longest, statistics.get(key).asFloat());
            }
        }
        return longest;
    }

    /**
     * Tells which key it has, see {@link CryptoSettings#fingerprint}; {@code null} if it does not tell, as C corosync.
     */
    String keyFingerprint() {
        return statistics.getString("stats.engine.key_fingerprint");
    }

    /** Whether knet reaches a node over a link. */
    boolean isConnected(final int nodeId, final int link) {
        return statistics.getU8("stats.knet.node" + Integer.toUnsignedString(nodeId) + ".link" + link + ".connected",
            0) != 0;
    }
}
