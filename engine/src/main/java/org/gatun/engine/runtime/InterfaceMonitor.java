package org.gatun.engine.runtime;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.gatun.engine.config.model.IpAddressFormatter;
import org.gatun.engine.config.model.LinkSettings;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.log.RateLimiter;
import org.gatun.engine.transport.LocalInterface;
import org.gatun.engine.worker.Agent;
import org.gatun.engine.worker.BlockingTaskExecutor;
import org.gatun.natives.linux.LinuxException;
import org.gatun.natives.linux.NetworkInterfaces.InterfaceAddress;
import org.slf4j.Logger;

/**
 * Tracks the network interface of each link, for all transports. It checks at startup, after a configuration change,
 * and every {@code downcheck} period if a link {@linkplain InterfaceSelector#dependsOnInterface depends on its
 * interface}. It compares states rather than following events, so changes to other interfaces have no effect and cause
 * no work. A failed check changes nothing.
 *
 * <p>Confined to the ring thread. After startup, the kernel is queried on a background thread.
 */
final class InterfaceMonitor implements Agent {
    private static final Logger LOG = Loggers.get("TOTEM");

    private final Supplier<TotemSettings> settings;
    private final HostInterfaces host;
    private final BlockingTaskExecutor background;
    /**
     * Receives a link's number and its interface, which is {@code null} if none has the link's address: at first, after
     * each change, and for as long as the interface needs a join.
     */
    private final BiConsumer<Integer, LocalInterface> listener;

    private final RateLimiter failures = new RateLimiter(TimeUnit.MINUTES.toNanos(1));
    /** The result of the last successful check, by link number. */
    private Map<Integer, InterfaceSelector> links = Map.of();
    /** The settings of the last check that was started. */
    private TotemSettings checked;

    private boolean checking;
    private boolean periodic;
    private long nextNs;

    InterfaceMonitor(
            final Supplier<TotemSettings> settings,
            final HostInterfaces host,
            final BlockingTaskExecutor background,
            final BiConsumer<Integer, LocalInterface> listener) {
        this.settings = settings;
        this.host = host;
        this.background = background;
        this.listener = listener;
    }

    /** Makes the first check on the calling thread. */
    void start(final long nowNs) {
        beginCheck(nowNs).get().run();
    }

    @Override
    public int doWork(final long nowNs) {
        if (nextDeadlineNs(nowNs) - nowNs > 0) {
            return 0;
        }
        background.execute(beginCheck(nowNs), () -> checking = false);
        return 1;
    }

    @Override
    public long nextDeadlineNs(final long nowNs) {
        if (!checking && settings.get() != checked) {
            return nowNs;
        }
        return !checking && periodic ? nextNs : nowNs + MAX_SLEEP_NS;
    }

    /** Returns a task that queries the kernel on any thread, and whose result must run on the ring thread. */
    private Supplier<Runnable> beginCheck(final long nowNs) {
        checked = settings.get();
        checking = true;
        periodic = true;
        nextNs = nowNs + TimeUnit.MILLISECONDS.toNanos(checked.parameters().downcheck());
        final Map<Integer, InterfaceSelector> before = new HashMap<>();
        for (final LinkSettings link : checked.links()) {
            if (link.bindAddress() != null) {
                final InterfaceSelector fresh = InterfaceSelector.of(checked, link);
                final InterfaceSelector known = links.get(link.link());
                before.put(link.link(), known != null && known.hasSameConfiguration(fresh) ? known : fresh);
            }
        }
        final Map<Integer, InterfaceSelector> previous = links;
        return () -> {
            try {
                final Map<Integer, InterfaceSelector> first = select(before);
                // The kernel's list can omit entries while other interfaces change, so confirm a new result.
                final Map<Integer, InterfaceSelector> after = first.equals(previous) ? first : select(before);
                return () -> completeCheck(after);
            } catch (final LinuxException e) {
                return () -> {
                    checking = false;
                    if (failures.permits(nowNs)) {
                        LOG.warn("Cannot check the network interfaces, will retry: {}", e.getMessage());
                    }
                };
            }
        };
    }

    private Map<Integer, InterfaceSelector> select(final Map<Integer, InterfaceSelector> before) {
        final List<InterfaceAddress> all = host.addresses();
        final Map<Integer, InterfaceSelector> after = new HashMap<>();
        before.forEach((link, selector) -> after.put(link, selector.select(host, all)));
        return after;
    }

    private void completeCheck(final Map<Integer, InterfaceSelector> after) {
        checking = false;
        periodic = after.values().stream().anyMatch(InterfaceSelector::dependsOnInterface);
        after.forEach((link, now) -> {
            final InterfaceSelector known = links.get(link);
            final LocalInterface local = now.selected();
            final boolean isNew = known == null || !known.hasSameConfiguration(now);
            if (isNew || !Objects.equals(local, known.selected()) || (local != null && local.needsJoin())) {
                if (local == null) {
                    LOG.warn(
                            "link {} is unreachable because its address is not assigned to any local interface: address={}",
                            link,
                            IpAddressFormatter.of(now.address()));
                } else if (!isNew && (known.selected() == null || known.index() != now.index())) {
                    LOG.info(
                            "link {} uses the interface with index {}: address={}",
                            link,
                            local.index(),
                            IpAddressFormatter.of(local.address()));
                }
                listener.accept(link, local);
            }
        });
        links = after;
    }
}
