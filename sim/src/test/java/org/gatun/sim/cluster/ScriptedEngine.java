package org.gatun.sim.cluster;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.function.Supplier;
import org.gatun.engine.config.HostResolver;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.config.parser.ConfigurationException;
import org.gatun.engine.runtime.Closer;
import org.gatun.engine.runtime.EngineConfiguration;
import org.gatun.engine.service.stats.StatisticsMap;
import org.gatun.engine.totem.RingIdStore;
import org.gatun.engine.totem.pg.GroupLayer;
import org.gatun.engine.totem.srp.state.RingEventListener;
import org.gatun.engine.totem.srp.state.RingListener;
import org.gatun.engine.totem.srp.state.RingOptions;
import org.gatun.engine.totem.srp.wire.Frame;
import org.gatun.engine.totem.srp.wire.TotemHeader;
import org.gatun.engine.worker.Agent;
import org.gatun.sim.evs.ProcessTrace;
import org.gatun.sim.network.Datagram;
import org.gatun.sim.ring.TotemFrame;

/** An engine whose ring reports to a {@link ScriptedNode}, and whose transport and randomness the test controls. */
final class ScriptedEngine extends SimEngine {
    private final ScriptedNode node;

    ScriptedEngine(final ScriptedNode node, final ProcessTrace trace)
            throws ConfigurationException, GeneralSecurityException {
        this.node = node;
        super(node.host, trace);
    }

    @Override
    String configurationText() {
        return node.settings.text(node.script.nodes.size());
    }

    @Override
    public HostResolver resolver() {
        return new SimHostNames(node.identity);
    }

    @Override
    SimTransport newTransport(final EngineConfiguration settings) {
        node.parameters = settings.totem().parameters();
        return new Transport(node);
    }

    @Override
    public RingIdStore ringIds(final int nodeId, final Closer closer) {
        return node;
    }

    @Override
    public RingOptions ringOptions() {
        final RingOptions options = super.ringOptions();
        node.arena = options.arena();
        return new RingOptions(
                options.arena(),
                bound -> bound / 2,
                options.firstSeq(),
                options.smallRingMax(),
                options.network(),
                node.capabilities,
                node.exitNotice);
    }

    @Override
    public RingListener observeRing(final RingListener groups) {
        node.layer = node.script.grouped ? new GroupLayer(node.arena, node.id, node.parameters.netMtu()) : null;
        return node.layer == null ? node : node.layer;
    }

    @Override
    public RingEventListener observeEvents(final RingEventListener log) {
        return node;
    }

    @Override
    public List<Agent> agents(final Supplier<TotemSettings> effective, final StatisticsMap statistics) {
        node.statistics = statistics;
        return super.agents(effective, statistics);
    }

    /** Records and sends each frame at once, and reports the conditions that the test has set. */
    private static final class Transport extends PlainTransport {
        private final ScriptedNode node;
        private final ScriptedRing script;

        Transport(final ScriptedNode node) {
            super(node.host);
            this.node = node;
            script = node.script;
        }

        @Override
        void onDatagram(final Datagram datagram, final MemorySegment payload, final long nowNs) {
            ring.onFrame(MemorySegment.ofArray(datagram.bytes()), 0, datagram.bytes().length, nowNs);
        }

        @Override
        public void multicast(final MemorySegment segment, final long offset, final int length) {
            final byte[] bytes = record(0, segment.asSlice(offset, length));
            for (final ScriptedNode to : script.nodes) {
                if (to != node) {
                    host.send(new Datagram(0, host.id, to.id, bytes));
                }
            }
        }

        @Override
        public void sendToken(final int to, final MemorySegment segment, final long offset, final int length) {
            if (super.isConfigured(to)) {
                if (new Frame().wrap(segment, offset, length).type() == TotemHeader.ORF_TOKEN) {
                    node.lastTokenSeqSent = new TotemFrame(segment.asSlice(offset, length)).tokenSeq();
                }
                host.send(new Datagram(0, host.id, to, record(to, segment.asSlice(offset, length))));
            }
        }

        private byte[] record(final int to, final MemorySegment frame) {
            final byte[] bytes = frame.toArray(ValueLayout.JAVA_BYTE);
            if (script.recording) {
                script.wire.add(new ScriptedRing.Sent(script.nowNs(), node.id, to, bytes));
            }
            return bytes;
        }

        @Override
        public boolean isConfigured(final int nodeId) {
            return nodeId != node.unconfiguredNode;
        }

        @Override
        public boolean usesIpMulticast() {
            return script.usesIpMulticast;
        }

        @Override
        public boolean isBackPressured() {
            return node.backPressured;
        }

        @Override
        public int receiveBufferBytes() {
            return script.receiveBufferBytes;
        }

        @Override
        public int maxUnfragmentedLength() {
            return script.datagramLength;
        }

        @Override
        public void onTokenOverdue() {
            node.overdueTokenTimes.add(script.nowNs());
        }

        @Override
        public void ringLost(final long nowNs) {
            node.interfaceChecks++;
        }
    }
}
