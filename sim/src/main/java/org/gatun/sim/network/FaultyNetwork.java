package org.gatun.sim.network;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.sim.plan.ClusterPlan;
import org.gatun.sim.plan.Fault;
import org.gatun.sim.plan.FaultKind;
import org.gatun.sim.ring.TotemFrame;

/**
 * Carries datagrams between the hosts of a simulated cluster. Each direction of each link has its own faults, and
 * several may apply at once. Not thread-safe.
 */
public final class FaultyNetwork {
    /** Capacity of the queue in front of a rate-limited link, in bytes. */
    public static final int QUEUE_BYTES = 32_000;
    /** The arrival time of a datagram that is lost. */
    public static final long NEVER = Long.MAX_VALUE;

    /** The maximum number of datagrams in flight to one node. Further ones are lost. */
    private static final int IN_FLIGHT_MAX = 4000;

    private static final long MS = 1_000_000L;
    private static final int WIRE_NS = 50_000;
    /** Baseline jitter in nanoseconds. Without it, two rings can interrupt each other in lockstep forever. */
    private static final int JITTER_NS = 20_000;

    private static final int HOLD_BACK_MS = 50;
    private static final int PERCENT = 100;
    private static final int PER_MILLE = 1000;
    /** The Ethernet, IPv4 and UDP headers, in bytes. */
    private static final int HEADERS = 42;

    /** Callback for arriving datagrams. */
    public interface Receiver {
        void onDatagram(Datagram datagram);

        /** Called for each copy of a datagram that is sent, with its arrival time or {@link #NEVER}. */
        default void onSent(final Datagram datagram, final long sentNs, final long arrivalNs) {}
    }

    private static final class Path {
        private final List<Fault> faults = new ArrayList<>();
        private long lastArrivalNs;
        private long lineFreeNs;
    }

    /** One direction of a node's port on one link. */
    private record Port(int link, int node, boolean outbound) {}

    /** When each port will have sent all that a fault has queued. Hashing a fault would visit all of its paths. */
    private final IdentityHashMap<Fault, Map<Port, Long>> portFreeNs = new IdentityHashMap<>();

    private final Map<Integer, Integer> subnetLoss = new HashMap<>();
    private final Path[][][] paths;
    private final int[] inFlight;
    private final boolean keepsOrder;
    private final SimWorld world;
    private final Random random;
    private final Predicate<Datagram> isHandshake;
    private final Receiver receiver;
    private final long[] affected = new long[FaultKind.values().length];
    private ToLongFunction<Datagram> transitNs;

    public FaultyNetwork(
            final ClusterPlan plan,
            final SimWorld world,
            final Predicate<Datagram> isHandshake,
            final Receiver receiver) {
        this.world = world;
        random = plan.random(6, 0);
        transitNs = _ -> WIRE_NS + random.nextInt(JITTER_NS);
        keepsOrder = plan.keepsOrder;
        inFlight = new int[plan.nodes() + 1];
        this.isHandshake = isHandshake;
        this.receiver = receiver;
        paths = new Path[plan.linksMax()][plan.nodes() + 1][plan.nodes() + 1];
        for (final Path[][] link : paths) {
            for (final Path[] row : link) {
                for (int to = 0; to < row.length; to++) {
                    row[to] = new Path();
                }
            }
        }
    }

    /** Replaces the transit time of each datagram, in nanoseconds or {@link #NEVER}. Faults apply on top of it. */
    public void script(final ToLongFunction<Datagram> scriptedNs) {
        transitNs = scriptedNs;
    }

    /** Sets the percentage of the datagrams to a subnet that are lost, on all links. */
    public void setSubnetLoss(final int subnet, final int percent) {
        subnetLoss.put(subnet, percent);
    }

    public void impair(final Fault fault) {
        pathsOf(fault).forEach(path -> path.faults.add(fault));
    }

    /** Returns whether a fault is active on any path. */
    public boolean isImpaired() {
        return Arrays.stream(paths)
                .flatMap(Arrays::stream)
                .flatMap(Arrays::stream)
                .anyMatch(path -> !path.faults.isEmpty());
    }

    /** Ends a fault. Datagrams that it has delayed remain in flight, and later ones overtake them. */
    public void repair(final Fault fault) {
        for (final Path path : pathsOf(fault)) {
            path.faults.remove(fault);
            path.lastArrivalNs = Math.min(path.lastArrivalNs, world.nowNs() + WIRE_NS + JITTER_NS);
        }
    }

    private List<Path> pathsOf(final Fault fault) {
        final List<Path> found = new ArrayList<>();
        for (int link = 0; link < paths.length; link++) {
            if (fault.link() == Fault.ALL_LINKS || fault.link() == link) {
                for (final Fault.Path path : fault.paths()) {
                    found.add(paths[link][path.from()][path.to()]);
                }
            }
        }
        return found;
    }

    /**
     * Sends a datagram. Its bytes must not be modified afterwards.
     *
     * @param nowNs the sender's time, which is ahead of the world's while the sender is busy
     * @return 0, or the negated errno with which the kernel would fail the send
     */
    public int send(final Datagram datagram, final long nowNs) {
        final Path path = paths[datagram.link()][datagram.from()][datagram.to()];
        final long baseNs = transitNs.applyAsLong(datagram);
        final int lossPercent = subnetLoss.getOrDefault(datagram.toSubnet(), 0);
        if (baseNs == NEVER || (lossPercent > 0 && random.nextInt(PERCENT) < lossPercent)) {
            return lose(datagram, nowNs);
        }
        long arrivalNs = nowNs + baseNs;
        long heldBackNs = 0;
        int copies = 1;
        Datagram arriving = datagram;
        for (final Fault fault : path.faults) {
            if (!affects(fault, datagram, nowNs)) {
                continue;
            }
            affected[fault.kind().ordinal()]++;
            switch (fault.kind()) {
                case REJECT_OUTPUT -> {
                    return -LinuxAbi.EPERM;
                }
                case SMALL_MTU -> {
                    return -LinuxAbi.EMSGSIZE;
                }
                case DELAY -> arrivalNs += fault.level() * MS;
                case JITTER -> arrivalNs += random.nextLong(fault.level() * MS);
                case REORDERING -> heldBackNs += random.nextLong(holdBackMs(fault) * MS);
                case LONG_PACKET_DELAY, SHORT_PACKET_DELAY -> heldBackNs += fault.level() * MS;
                case PORT_BYTE_RATE, PORT_PACKET_RATE -> {
                    final long queuedNs = enqueue(fault, datagram, nowNs);
                    if (queuedNs < 0) {
                        return lose(datagram, nowNs);
                    }
                    arrivalNs += queuedNs;
                }
                case DUPLICATION -> copies = 2;
                case CORRUPTION ->
                    arriving = new Datagram(datagram.link(), datagram.from(), datagram.to(), corrupt(datagram.bytes()));
                case LINE_RATE, SLOW_INTERFACE -> {
                    final long freeNs = Math.max(nowNs, path.lineFreeNs) + lineNs(fault, datagram.bytes().length);
                    if (freeNs - nowNs > lineNs(fault, QUEUE_BYTES)) {
                        return fault.kind() == FaultKind.LINE_RATE ? lose(datagram, nowNs) : -LinuxAbi.ENOBUFS;
                    }
                    path.lineFreeNs = freeNs;
                    arrivalNs += freeNs - nowNs;
                }
                default -> {
                    return lose(datagram, nowNs);
                }
            }
        }
        path.lastArrivalNs = keepsOrder ? Math.max(path.lastArrivalNs, arrivalNs) : arrivalNs;
        for (int i = 0; i < copies; i++) {
            carry(arriving, nowNs, path.lastArrivalNs + heldBackNs);
        }
        return 0;
    }

    /** Returns the longest time for which a {@link FaultKind#REORDERING} holds a datagram back. */
    public static int holdBackMs(final Fault fault) {
        return fault.size() == 0 ? HOLD_BACK_MS : fault.size();
    }

    private void carry(final Datagram datagram, final long sentNs, final long arrivalNs) {
        if (inFlight[datagram.to()] == IN_FLIGHT_MAX) {
            lose(datagram, sentNs);
            return;
        }
        inFlight[datagram.to()]++;
        receiver.onSent(datagram, sentNs, arrivalNs);
        world.at(arrivalNs, () -> {
            inFlight[datagram.to()]--;
            receiver.onDatagram(datagram);
        });
    }

    /** Drops a datagram, and returns the result of its send, which succeeds. */
    private int lose(final Datagram datagram, final long sentNs) {
        receiver.onSent(datagram, sentNs, NEVER);
        return 0;
    }

    private byte[] corrupt(final byte[] original) {
        final int mode = random.nextInt(3);
        final byte[] bytes = Arrays.copyOf(original, mode == 0 ? random.nextInt(original.length) : original.length);
        if (mode == 1) {
            random.nextBytes(bytes);
        }
        for (int flips = mode == 2 ? 1 + random.nextInt(4) : 0; flips > 0; flips--) {
            bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(Byte.SIZE));
        }
        return bytes;
    }

    /**
     * Queues a datagram at the culprit's port, or at the receiver's if the fault has no single culprit.
     *
     * @return the nanoseconds until it has left the port, or -1 if the queue is full
     */
    private long enqueue(final Fault fault, final Datagram datagram, final long nowNs) {
        final boolean outbound = fault.culprits().equals(List.of(datagram.from()));
        final Port port = new Port(datagram.link(), outbound ? datagram.from() : datagram.to(), outbound);
        final Map<Port, Long> freeNs = portFreeNs.computeIfAbsent(fault, _ -> new HashMap<>());
        final boolean countsBytes = fault.kind() == FaultKind.PORT_BYTE_RATE;
        final long sendNs = countsBytes ? lineNs(fault, HEADERS + datagram.bytes().length) : 1000 * MS / fault.level();
        final long queuedNs = Math.max(0, freeNs.getOrDefault(port, 0L) - nowNs) + sendNs;
        if (queuedNs > (countsBytes ? lineNs(fault, fault.size()) : fault.size() * sendNs)) {
            return -1;
        }
        freeNs.put(port, nowNs + queuedNs);
        return queuedNs;
    }

    private boolean affects(final Fault fault, final Datagram datagram, final long nowNs) {
        return switch (fault.kind()) {
            case LOSS, REORDERING, DUPLICATION -> random.nextInt(PERCENT) < fault.level();
            case CORRUPTION -> random.nextInt(PER_MILLE) < fault.level();
            case MULTICAST_CUT -> new TotemFrame(datagram.bytes()).type() == TotemFrame.MCAST;
            case BURSTS -> (nowNs / MS - fault.startMs()) / fault.level() % 2 == 0;
            case SMALL_MTU, MTU_BLACK_HOLE -> datagram.bytes().length > fault.level();
            case LONG_PACKET_DELAY -> datagram.bytes().length > fault.size();
            case SHORT_PACKET_DELAY -> datagram.bytes().length <= fault.size();
            case HANDSHAKE_LOSS -> isHandshake.test(datagram);
            default -> true;
        };
    }

    private static long lineNs(final Fault fault, final int bytes) {
        return (long) bytes * Byte.SIZE * MS / fault.level();
    }

    /** Delivers an attacker's datagram, which no fault of the path affects. */
    public void inject(final FaultKind kind, final Datagram forged) {
        affected[kind.ordinal()]++;
        world.at(world.nowNs() + WIRE_NS, () -> receiver.onDatagram(forged));
    }

    /** Returns the number of datagrams that faults of a kind have dropped, delayed, duplicated or forged. */
    public long affected(final FaultKind kind) {
        return affected[kind.ordinal()];
    }
}
