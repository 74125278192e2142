package org.gatun.engine.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.gatun.engine.config.HostResolver;
import org.gatun.engine.config.TotemConfigReader;
import org.gatun.engine.config.model.KnetLink;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.config.parser.ConfigSource;
import org.gatun.engine.config.parser.ConfigurationException;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.transport.KnetLinkStatusSource;
import org.gatun.engine.transport.LinkState;
import org.gatun.engine.worker.Agent;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class PeerAddressMonitorTest {
    private static final String CONFIGURATION = """
        totem {
          version: 2
          secauth: off
        }
        nodelist {
          node {
            nodeid: 1
            name: one
            ring0_addr: a1
            ring1_addr: b1
          }
          node {
            nodeid: 2
            name: two
            ring0_addr: a2
            ring1_addr: b2
          }
          node {
            nodeid: 3
            name: three
            ring0_addr: 10.0.0.3
            ring1_addr: 10.1.0.3
          }
        }
        """;

    private final Map<String, String> records = new HashMap<>(Map.of(
            "a1", "10.0.0.1", "b1", "10.1.0.1", "a2", "10.0.0.2", "10.0.0.3", "10.0.0.3", "10.1.0.3", "10.1.0.3"));
    /** The numbers of the links to node 2 that are up. */
    private final Set<Integer> up = new HashSet<>();

    private final Queue<Supplier<Runnable>> lookups = new ArrayDeque<>();
    private final Environment environment = new Environment();
    private TotemSettings settings;
    private Agent monitor;
    private long nowNs;

    private final class Environment implements HostResolver, KnetLinkStatusSource {
        @Override
        public List<InetAddress> resolve(final String name) {
            return Stream.ofNullable(records.get(name))
                    .flatMap(addresses -> Stream.of(addresses.split(" ")))
                    .map(InetAddress::ofLiteral)
                    .toList();
        }

        @Override
        public boolean isReachable(final int nodeId) {
            return nodeId == 2 && !up.isEmpty();
        }

        @Override
        public LinkState state(final KnetLink link) {
            return new LinkState(
                    link.link(),
                    /* enabled= */ true,
                    link.nodeId() == 2 && up.contains(link.link()),
                    /* dynamic= */ false,
                    0,
                    "",
                    "");
        }

        @Override
        public String nodeName() {
            return "one";
        }

        @Override
        public List<InetAddress> interfaceAddresses() {
            return List.of();
        }

        @Override
        public String nameOf(final InetAddress address) {
            return null;
        }

        @Override
        public List<KnetLink> all() {
            return List.of();
        }

        @Override
        public long statistic(final KnetLink link, final String name) {
            return 0;
        }

        @Override
        public long statistic(final String name) {
            return 0;
        }

        @Override
        public void clear() {
            // There are no statistics.
        }
    }

    private static ConfigFile file() throws ConfigurationException {
        return ConfigSource.ofText("test", CONFIGURATION).read();
    }

    @BeforeEach
    void createMonitor() throws ConfigurationException {
        settings = TotemConfigReader.forEmbeddedEngine(file(), environment, 0).read();
        monitor = new PeerAddressMonitor(
                        () -> settings,
                        environment,
                        environment,
                        (work, whenFailed) -> lookups.add(work),
                        (link, address) -> {
                            settings = settings.withPeerAddress(link.nodeId(), link.link(), address);
                            return true;
                        })
                .agent();
    }

    private void startLookups() {
        nowNs += PeerAddressMonitor.INTERVAL_NS;
        monitor.doWork(nowNs);
    }

    private void completeLookups() {
        while (!lookups.isEmpty()) {
            lookups.remove().get().run();
        }
    }

    private void tick() {
        startLookups();
        completeLookups();
    }

    private String address(final int link) {
        final InetAddress address = settings.nodes().get(1).addresses().get(link);
        return address == null ? null : address.getHostAddress();
    }

    @Test
    void shouldStillRejectAnUnresolvedPeerInTheDaemon() {
        final String message = assertThrows(
                        ConfigurationException.class, () -> new TotemConfigReader(file(), environment).read())
                .getMessage();
        assertTrue(message.contains("\"b2\" cannot be resolved"), message);
    }

    @Test
    void shouldCountUnresolvedPeersForTheTokenTimeout() throws ConfigurationException {
        records.remove("a2");
        final TotemSettings unresolved =
                TotemConfigReader.forEmbeddedEngine(file(), environment, 1).read();
        assertEquals(3, unresolved.nodesOnFirstLink());
        assertEquals(settings.parameters().token(), unresolved.parameters().token());
    }

    @Test
    void shouldLimitLookupsToOnePerIntervalAndNamedLink() {
        startLookups();
        startLookups();
        assertEquals(2, lookups.size());
        completeLookups();
        monitor.doWork(nowNs + PeerAddressMonitor.INTERVAL_NS - 1);
        assertEquals(0, lookups.size());

        up.addAll(Set.of(0, 1));
        startLookups();
        assertEquals(0, lookups.size());
    }

    @Test
    void shouldResolveASecondLinkWhileTheFirstIsUp() {
        up.add(0);
        tick();
        records.put("b2", "10.1.0.2");
        tick();
        assertEquals("10.1.0.2", address(1));
    }

    @Test
    void shouldKeepAFailedLinkUntilThePeerIsUnreachable() {
        records.put("b2", "10.1.0.2");
        tick();
        up.addAll(Set.of(0, 1));
        tick();
        records.putAll(Map.of("a2", "10.0.0.9", "b2", "10.1.0.9"));

        up.remove(1);
        tick();
        assertEquals(List.of("10.0.0.2", "10.1.0.2"), List.of(address(0), address(1)));

        up.clear();
        tick();
        assertEquals(List.of("10.0.0.9", "10.1.0.9"), List.of(address(0), address(1)));
    }

    @Test
    void shouldKeepALinkThatCameUpDuringTheLookup() {
        records.put("a2", "10.0.0.9");
        startLookups();
        up.add(0);
        completeLookups();
        assertEquals("10.0.0.2", address(0));
    }

    @Test
    void shouldKeepAnAddressThatIsStillListedOrHasNoReplacement() {
        records.put("a2", "10.0.0.9 10.0.0.2");
        tick();
        records.remove("a2");
        tick();
        assertEquals("10.0.0.2", address(0));
    }

    @Test
    void shouldIgnoreAnotherAddressFamily() {
        records.put("b2", "fd00::2");
        tick();
        assertNull(address(1));
    }

    @Test
    void shouldLogAnUnresolvedNameOnce() {
        final Logger logger = (Logger) LoggerFactory.getLogger(Loggers.name("TOTEM"));
        final ListAppender<ILoggingEvent> log = new ListAppender<>();
        final Level level = logger.getLevel();
        logger.setLevel(Level.WARN);
        log.start();
        logger.addAppender(log);
        try {
            tick();
            tick();
        } finally {
            logger.detachAppender(log);
            logger.setLevel(level);
        }
        assertEquals(
                List.of(
                        "Cannot resolve the name of node 2 on link 1 to an IPv4 address, retrying in the background: name=b2"),
                log.list.stream().map(ILoggingEvent::getFormattedMessage).toList());
    }
}
