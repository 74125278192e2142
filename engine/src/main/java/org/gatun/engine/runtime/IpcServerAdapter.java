package org.gatun.engine.runtime;

import java.lang.foreign.MemorySegment;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.log.RateLimiter;
import org.gatun.engine.runtime.loop.Poller;
import org.gatun.engine.service.ClientRequestDispatcher;
import org.gatun.engine.service.ServiceStartException;
import org.gatun.ipc.IpcException;
import org.gatun.ipc.server.IpcConnection;
import org.gatun.ipc.server.IpcHandler;
import org.gatun.ipc.server.IpcServer;
import org.gatun.ipc.server.IpcServerListener;
import org.gatun.ipc.server.IpcService;
import org.gatun.ipc.server.RequestRateLimit;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.ProcessSyscalls;
import org.slf4j.Logger;

/**
 * Adapts the IPC server to the services, passing connections and requests to the {@link ClientRequestDispatcher}.
 * Confined to the ring thread.
 */
final class IpcServerAdapter implements ClientServer, Poller.Clients {
    private static final Logger LOG = Loggers.get("QB");
    private static final Logger MAIN_LOG = Loggers.get("MAIN");
    private static final int SERVICES = 64;
    private static final int ROOT = 0;
    private static final int OWN_UID = ProcessSyscalls.geteuid();
    private static final int LOG_LINES = 10;
    /** The maximum number of uids with their own log limit. One user may control thousands of uids. */
    private static final int LOG_USERS = 32;

    private final IpcServer server;
    private final Reports reports;
    private final IpcService[] services = new IpcService[SERVICES];
    private final RateLimiter denied = new RateLimiter(LOG_LINES, RateLimiter.DEFAULT_INTERVAL_NS);
    private ClientRequestDispatcher dispatcher;

    IpcServerAdapter(final IpcServer server, final Reports reports) {
        this.server = server;
        this.reports = reports;
    }

    @Override
    public String slowClient() {
        return reports.slowClient();
    }

    @Override
    public void setDispatcher(final ClientRequestDispatcher target) {
        dispatcher = target;
    }

    @Override
    public void onReady(final long data, final int events, final long nowNs) {
        server.onReady(data, events, nowNs);
    }

    @Override
    public int pollRequests() {
        return server.pollRequests();
    }

    @Override
    public boolean requestWakeUps() {
        return server.requestWakeUps();
    }

    @Override
    public void wakeClients() {
        server.wakeClients();
    }

    @Override
    public int doWork(final long nowNs) {
        return server.doWork(nowNs);
    }

    @Override
    public long nextDeadlineNs(final long nowNs) {
        final long deadlineNs = server.nextDeadlineNs(nowNs);
        return deadlineNs == Long.MAX_VALUE ? nowNs + MAX_SLEEP_NS : deadlineNs;
    }

    @Override
    public void setRate(final int serviceId, final RequestRateLimit rate) {
        if (services[serviceId] != null) {
            services[serviceId].setRate(rate);
        }
    }

    @Override
    public void open(final int serviceId, final String socketName) {
        try {
            services[serviceId] = server.open(socketName, new Handler(serviceId));
        } catch (final IpcException e) {
            throw new ServiceStartException("cannot open the IPC socket of a service: name="
                    + socketName + ", " + e.getMessage()
                    + (e.errno() == LinuxAbi.EADDRINUSE ? ": another engine is running on this host" : ""));
        }
    }

    @Override
    public void close(final int serviceId) {
        if (services[serviceId] != null) {
            services[serviceId].close();
            services[serviceId] = null;
        }
    }

    /** Calls {@code log} unless the user has exceeded the limit, with a suffix that reports any suppressed messages. */
    private static void logPerUser(final RateLimiter limiter, final int uid, final Consumer<String> log) {
        final long nowNs = System.nanoTime();
        final RateLimiter limit = limiter.forKey(uid, LOG_USERS, nowNs);
        if (limit.permits(nowNs)) {
            final long suppressed = limit.takeSuppressed();
            log.accept(suppressed == 0 ? "" : " (" + suppressed + " similar messages for this user suppressed)");
        }
    }

    /** Logs the IPC server's events, rate-limited per user. */
    static final class Reports implements IpcServerListener {
        private static final long RECENT_NS = TimeUnit.MINUTES.toNanos(5);

        private String slowClient = "";
        private long evictedNs;
        private final RateLimiter dropped = new RateLimiter(LOG_LINES, RateLimiter.DEFAULT_INTERVAL_NS);
        private final RateLimiter failed = new RateLimiter(LOG_LINES, RateLimiter.DEFAULT_INTERVAL_NS);
        private final RateLimiter queueEmpty = new RateLimiter(LOG_LINES, RateLimiter.DEFAULT_INTERVAL_NS);

        @Override
        public void dropped(final IpcConnection connection, final String reason) {
            logPerUser(
                    dropped,
                    connection.uid(),
                    more -> LOG.error(
                            "Disconnected client with pid {} from service {}: {}",
                            connection.pid(),
                            connection.service().name(),
                            reason + more));
        }

        @Override
        public void evicting(final IpcConnection connection) {
            slowClient = connection.procName() + " with pid " + connection.pid();
            evictedNs = System.nanoTime();
        }

        /** Names the last client that was dropped for not reading its events, if that was in the last five minutes. */
        String slowClient() {
            return System.nanoTime() - evictedNs < RECENT_NS ? slowClient : "";
        }

        @Override
        public void failed(final String service, final int uid, final String reason) {
            logPerUser(
                    failed,
                    uid,
                    more -> LOG.error("A client could not connect to service {}: {}", service, reason + more));
        }

        @Override
        public void queueEmpty(final IpcConnection connection, final int queued, final int sent) {
            logPerUser(
                    queueEmpty,
                    connection.uid(),
                    more -> LOG.info("Q empty, queued:{} sent:{}.{}", queued, sent, more));
        }
    }

    private final class Handler implements IpcHandler {
        private final int serviceId;

        Handler(final int serviceId) {
            this.serviceId = serviceId;
        }

        @Override
        public int accept(final int pid, final int uid, final int gid) {
            // The engine's own user already has all of the engine's privileges, so treat it as root.
            final int accepted = dispatcher.accept(serviceId, uid == OWN_UID ? ROOT : uid, gid);
            if (accepted == ClientRequestDispatcher.DENIED) {
                logPerUser(
                        denied,
                        uid,
                        more -> MAIN_LOG.error(
                                "Denied connection attempt from {}:{}{}",
                                Integer.toUnsignedString(uid),
                                Integer.toUnsignedString(gid),
                                more));
            }
            return accepted;
        }

        @Override
        public void connected(final IpcConnection connection) {
            dispatcher.connected(serviceId, connection);
        }

        @Override
        public void request(
                final IpcConnection connection, final MemorySegment message, final long offset, final int length) {
            dispatcher.request(serviceId, connection, message, offset, length);
        }

        @Override
        public void disconnected(final IpcConnection connection) {
            dispatcher.disconnected(serviceId, connection);
        }
    }
}
