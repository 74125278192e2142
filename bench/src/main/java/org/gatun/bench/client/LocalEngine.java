package org.gatun.bench.client;

import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.agrona.IoUtil;
import org.gatun.Gatun;
import org.gatun.GatunException;
import org.gatun.embedded.GatunEngine;
import org.gatun.ipc.api.ClientEndpoint;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.natives.linux.ProcessSyscalls;

/** The engines that the benchmarks run against. Each forms a ring of one node on the loopback interface. */
public enum LocalEngine {
    /** Gatun's daemon, which sleeps when idle. */
    DAEMON,
    /** Gatun's daemon with {@code idle_strategy: spin}. */
    SPINNING_DAEMON,
    /** A Gatun engine in the benchmark's process. */
    EMBEDDED,
    /** C corosync, in a user namespace that gives it a private {@code /run}. */
    COROSYNC;

    private static final Path COROSYNC_PROGRAM = Path.of("/usr/sbin/corosync");
    private static final Duration START_TIMEOUT = Duration.ofMinutes(1);

    /** A running engine, which is ready for clients. */
    record Running(ClientEndpoint endpoint, AutoCloseable stop) {}

    /** Returns why this engine cannot run on this host, or an empty string. */
    String obstacle() {
        if (this != COROSYNC) {
            return "";
        }
        if (!Files.isExecutable(COROSYNC_PROGRAM)) {
            return COROSYNC_PROGRAM + " is not installed";
        }
        try {
            Gatun.builder().timeout(Duration.ZERO).connect().close();
        } catch (final GatunException e) {
            if (e.error() == CsError.LIBRARY) {
                return "";
            }
        }
        return "another engine is running on this host";
    }

    Running start() throws Exception {
        final int port;
        try (DatagramSocket free = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        if (this == EMBEDDED) {
            final GatunEngine engine =
                    GatunEngine.builder().node(1, "127.0.0.1").port(port).start();
            engine.connect().close();
            return new Running(engine.endpoint(), engine);
        }
        final Path directory = Files.createTempDirectory("gatun-bench-");
        final String suffix = this == COROSYNC ? "" : "-bench-" + port;
        final Path file = Files.writeString(directory.resolve("corosync.conf"), configuration(directory, port, suffix));
        final Process process = new ProcessBuilder(command(file))
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile())
                .start();
        // JMH skips the tear-down of a failed benchmark.
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroy));
        final IpcEndpoint endpoint = IpcEndpoint.standard().withNames("", suffix);
        final AutoCloseable stop = () -> {
            process.destroy();
            process.waitFor();
            IoUtil.delete(directory.toFile(), false);
        };
        try {
            Gatun.builder().endpoint(endpoint).timeout(START_TIMEOUT).connect().close();
        } catch (final GatunException e) {
            final String log = Files.readString(directory.resolve("log"));
            stop.close();
            throw new IllegalStateException("the engine did not start: " + log, e);
        }
        return new Running(endpoint, stop);
    }

    private List<String> command(final Path file) {
        final String privateRun = "mount -t tmpfs none /run && exec $0 -f -c $1";
        return this == COROSYNC
                ? List.of("unshare", "-rm", "sh", "-c", privateRun, COROSYNC_PROGRAM.toString(), file.toString())
                : List.of(System.getProperty("gatun.root") + "/target/image/sbin/gatund", "-f", "-c", file.toString());
    }

    private String configuration(final Path directory, final int port, final String suffix) {
        final String common = """
                totem {
                  version: 2
                  cluster_name: bench
                  secauth: off
                  transport: knet
                  interface {
                    linknumber: 0
                    mcastport: %d
                  }
                }
                nodelist {
                  node {
                    nodeid: 1
                    name: bench
                    ring0_addr: 127.0.0.1
                  }
                }
                system {
                  sched_rr: no
                  allow_knet_handle_fallback: yes
                  state_dir: %s
                }
                logging {
                  to_syslog: no
                  blackbox: off
                }
                """.formatted(port, directory);
        return this == COROSYNC
                ? common
                : common
                        + """
                uidgid {
                  uid: %d
                }
                gatun {
                  pid_file: %s/pid
                  ipc_name_suffix: %s
                  idle_strategy: %s
                }
                """.formatted(ProcessSyscalls.getuid(), directory, suffix, this == DAEMON ? "block" : "spin");
    }
}
