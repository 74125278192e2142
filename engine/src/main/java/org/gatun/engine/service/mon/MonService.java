package org.gatun.engine.service.mon;

import java.nio.file.Path;
import java.util.List;
import org.gatun.engine.service.Service;
import org.gatun.engine.service.ServiceContext;
import org.gatun.natives.linux.HostSyscalls;

/**
 * The resource monitoring service (id 6): publishes memory use and load in local cmap keys. It sends no messages.
 * Confined to the ring thread.
 */
public final class MonService extends Service {
    /** The id of the mon service, as in C corosync. */
    public static final int ID = 6;

    private final List<ResourceGauge> gauges;

    /** Creates a service that monitors this host's memory and load. */
    public MonService() {
        this(ResourceGauge.memory(Path.of("/proc/meminfo")), ResourceGauge.load(HostSyscalls::loadAverage15));
    }

    MonService(final ResourceGauge... gauges) {
        super(ID, "mon", "corosync resource monitoring service", null);
        this.gauges = List.of(gauges);
    }

    @Override
    public void start(final ServiceContext context) {
        for (final ResourceGauge gauge : gauges) {
            new MonitoredResource(gauge, context).start();
        }
    }
}
