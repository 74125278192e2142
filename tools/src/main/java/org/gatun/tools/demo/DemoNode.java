package org.gatun.tools.demo;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.gatun.Gatun;
import org.gatun.GatunBuilder;
import org.gatun.engine.config.HostResolver;
import org.gatun.engine.config.parser.TextFiles;
import org.gatun.ipc.api.IpcEndpoint;

/**
 * One daemon of the demo cluster, with its own loopback address, directory and IPC names. It can be restarted after it
 * exits. Not thread-safe.
 */
final class DemoNode {
    /** The time that a node may take to join the ring. */
    static final Duration FORMATION = Duration.ofSeconds(20);

    private static final int STOP_TIMEOUT_S = 10;

    private final int id;
    private final Path gatund;
    private final Path directory;
    private final String suffix;
    private Process process;

    /**
     * Writes the node's configuration.
     *
     * @param gatund the path of the daemon
     * @param base the demo's directory, which must exist
     * @param nodeCount the cluster size; node ids start at 1
     * @param port the ring's UDP port; the port below it is also used
     */
    DemoNode(final int id, final Path gatund, final Path base, final int nodeCount, final int port) throws IOException {
        this.id = id;
        this.gatund = gatund;
        directory = Files.createDirectories(base.resolve("node" + id));
        suffix = "-demo" + ProcessHandle.current().pid() + "-" + id;
        Files.createDirectories(directory.resolve("state"));
        Files.writeString(configuration(), text(nodeCount, port));
    }

    static String address(final int id) {
        return "127.0.0." + id;
    }

    private Path configuration() {
        return directory.resolve("corosync.conf");
    }

    private String text(final int nodeCount, final int port) {
        final StringBuilder nodes = new StringBuilder();
        for (int node = 1; node <= nodeCount; node++) {
            // A daemon identifies itself in the nodelist by host name, so each file gives that name to its own node.
            final String name = node == id ? HostResolver.ofSystem().nodeName() : "node" + node;
            nodes.append("node {\nnodeid: %d\nname: %s\nring0_addr: %s\n}\n".formatted(node, name, address(node)));
        }
        return """
            totem {
                version: 2
                cluster_name: gatun-demo
                transport: udpu
                token: 1000
                token_coefficient: 0
                interface {
                    linknumber: 0
                    mcastport: %d
                }
            }
            nodelist {
            %s}
            quorum {
                provider: corosync_votequorum
            }
            logging {
                to_stderr: yes
                to_syslog: no
                timestamp: hires
            }
            system {
                state_dir: %s
                sched_rr: no
            }
            gatun {
                ipc_name_suffix: %s
                pid_file: %s
            }
            """.formatted(port, nodes, directory.resolve("state"), suffix, directory.resolve("pid"));
    }

    int id() {
        return id;
    }

    /** Returns a builder for connections to this node, which wait for it to start. */
    GatunBuilder client() {
        return Gatun.builder().endpoint(endpoint()).timeout(FORMATION);
    }

    IpcEndpoint endpoint() {
        return IpcEndpoint.standard().withNames("", suffix);
    }

    void start() throws IOException {
        process = new ProcessBuilder(
                        gatund.toString(), "-f", "-c", configuration().toString())
                .redirectErrorStream(true)
                .redirectInput(new File("/dev/null"))
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
                .start();
    }

    /** Kills the node with SIGKILL, if it was started, and waits for it to exit. */
    void kill() {
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
    }

    /**
     * Stops the node gracefully with SIGTERM.
     *
     * @return the exit status, or -1 if it had to be killed
     */
    int stop() throws InterruptedException {
        process.destroy();
        if (process.waitFor(STOP_TIMEOUT_S, TimeUnit.SECONDS)) {
            return process.exitValue();
        }
        kill();
        return -1;
    }

    private Path log() {
        return directory.resolve("log");
    }

    String lastLogLines(final int count) {
        final List<String> lines = TextFiles.readOrEmpty(log()).lines().toList();
        return String.join("\n", lines.subList(Math.max(0, lines.size() - count), lines.size()));
    }
}
