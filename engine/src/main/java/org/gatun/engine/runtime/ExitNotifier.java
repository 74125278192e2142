package org.gatun.engine.runtime;

import java.io.IOException;
import java.net.InetAddress;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.gatun.engine.config.model.IpAddressFormatter;
import org.gatun.engine.config.model.KnetLink;
import org.gatun.engine.config.model.LinkSettings;
import org.gatun.engine.config.model.NodeEntry;
import org.gatun.engine.config.model.NodeIds;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.totem.ExitNotice;
import org.gatun.engine.transport.KnetLinkStatusSource;
import org.gatun.engine.transport.LinkState;
import org.gatun.engine.transport.datagram.UdpSockets;
import org.slf4j.Logger;

/**
 * Arranges for the other members to receive this engine's {@link ExitNotice} when the process exits. A thread of its
 * own keeps an {@link ExitNoticeProcess} running, until the process exits or the notice is cancelled. Without a companion the other members fall
 * back to their timeouts.
 *
 * <p>A change of the recipients has taken effect when its method returns. A node takes the notice as proof that the
 * sender has been in no ring without it, so no later ring may run before that.
 *
 * <p>Confined to the ring thread. Only {@link #cancel} blocks.
 */
final class ExitNotifier {
    private static final Logger LOG = Loggers.get("MAIN");
    private static final String BASH = "/bin/bash";
    private static final long CHECK_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_BACKOFF_NS = TimeUnit.HOURS.toNanos(1);

    private final ExitNotice notice;
    private final PipeMailbox destinations;
    /** The knet links, or {@code null} for other transports. */
    private final KnetLinkStatusSource links;
    /** The interface index of each link, by link number. */
    private final Map<Integer, Integer> interfaces = new HashMap<>();

    private final Thread supervisor =
            Thread.ofPlatform().name("exit-notifier").daemon().unstarted(this::supervise);
    private volatile boolean isCancelled;

    private TotemSettings settings;
    private int[] recipients = {};

    private ExitNotifier(
            final TotemSettings settings, final KnetLinkStatusSource links, final PipeMailbox destinations) {
        final byte[] secret = new byte[ExitNotice.SECRET_LENGTH];
        new SecureRandom().nextBytes(secret);
        this.notice = new ExitNotice(secret);
        this.settings = settings;
        this.links = links;
        this.destinations = destinations;
    }

    /** Returns a notifier with a new secret, or {@code null} if the process is out of descriptors. */
    static ExitNotifier create(final TotemSettings settings, final KnetLinkStatusSource links) {
        try {
            return new ExitNotifier(settings, links, PipeMailbox.open());
        } catch (final IOException e) {
            LOG.warn("The engine will send no exit notice: {}", e.getMessage());
            return null;
        }
    }

    ExitNotice notice() {
        return notice;
    }

    void start() {
        supervisor.start();
    }

    /** Ends the thread and the companion. The notice is never sent, even if the process exits right after this call. */
    void cancel() {
        // The companion's own check is not enough, because it cannot inspect a process with more privileges.
        setRecipients(new int[0]);
        isCancelled = true;
        LockSupport.unpark(supervisor);
        boolean isInterrupted = false;
        // The supervisor may be opening the pipe by its number.
        while (supervisor.isAlive()) {
            try {
                supervisor.join();
            } catch (final InterruptedException e) {
                isInterrupted = true;
            }
        }
        destinations.close();
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Sets the ids of the nodes to notify, and takes ownership of the array. The local node is skipped. */
    void setRecipients(final int[] nodeIds) {
        recipients = nodeIds;
        publish();
    }

    /** Takes the addresses and ports of a reloaded configuration. */
    void reconfigure(final TotemSettings reloaded) {
        settings = reloaded;
        publish();
    }

    /** Sets the index of a link's interface, which is the scope of link-local destinations. */
    void setInterface(final int link, final int index) {
        interfaces.put(link, index);
        publish();
    }

    private void publish() {
        destinations.put(String.join(" ", destinations(settings, links, recipients, interfaces)));
    }

    private void supervise() {
        long backoffNs = 0;
        while (!isCancelled) {
            final long startNs = System.nanoTime();
            try (ExitNoticeProcess companion = ExitNoticeProcess.start(BASH, notice, destinations)) {
                while (!isCancelled) {
                    LockSupport.parkNanos(CHECK_INTERVAL_NS);
                    companion.checkAlive();
                }
            } catch (final IOException | OutOfMemoryError e) {
                // The JDK throws the error when it cannot create the thread that waits for the shell.
                LOG.warn("The exit notice process is not running and will be restarted: {}", e.getMessage());
            }
            final long endNs = System.nanoTime();
            // A companion that ran for a while is replaced at once. One that keeps failing must not flood the log.
            backoffNs = endNs - startNs > 2 * CHECK_INTERVAL_NS
                    ? 0
                    : Math.clamp(4 * backoffNs, CHECK_INTERVAL_NS, MAX_BACKOFF_NS);
            while (!isCancelled && System.nanoTime() - endNs < backoffNs) {
                LockSupport.parkNanos(endNs + backoffNs - System.nanoTime());
            }
        }
    }

    /**
     * Returns {@code address/port} for each link of each recipient except the local node. During an address change that
     * is both the configured address and the one in use, unless a node that must not get the notice may have it.
     */
    static List<String> destinations(
            final TotemSettings settings,
            final KnetLinkStatusSource links,
            final int[] recipients,
            final Map<Integer, Integer> interfaces) {
        final List<String> destinations = new ArrayList<>();
        for (final LinkSettings link : settings.links()) {
            final int scopeId = UdpSockets.needsScope(link.bindAddress()) ? interfaces.getOrDefault(link.link(), 0) : 0;
            final Set<String> wanted = new LinkedHashSet<>();
            final Set<String> others = new HashSet<>();
            for (final NodeEntry node : settings.nodes()) {
                final boolean isRecipient =
                        node.nodeId() != settings.localNode().nodeId() && NodeIds.contains(recipients, node.nodeId());
                final Set<String> addresses = isRecipient ? wanted : others;
                final InetAddress configured = node.addresses().get(link.link());
                final LinkState used = links == null ? null : links.state(new KnetLink(node.nodeId(), link.link()));
                if (configured != null) {
                    addresses.add(IpAddressFormatter.of(configured));
                }
                if (used != null) {
                    addresses.add(used.destination());
                }
            }
            wanted.removeAll(others);
            wanted.forEach(to -> destinations.add(to + (scopeId == 0 ? "" : "%" + scopeId) + "/" + link.port()));
        }
        return destinations;
    }
}
