package org.gatun.test.pacemaker;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.gatun.test.engines.AuxiliaryDaemon;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.CommandRunner;

/**
 * Runs pacemaker with Dummy resources on the nodes of a test cluster. Each node's /var/lib/pacemaker is mounted from
 * its engine's directory. Different nodes may be started and stopped concurrently.
 */
public final class PacemakerCluster implements AutoCloseable {
    /**
     * Pacemaker's timeout for a CIB call in a cluster of five. If a node dies while the designated controller asks for its
     * CIB, the controller schedules nothing for that long.
     */
    private static final Duration CIB_CALL = Duration.ofSeconds(60);

    private static final String STATE = "pacemaker";
    private static final String SUFFIX = ".state";
    private static final String DIRECTORIES = "install -d -o hacluster -g haclient /run/crm /run/resource-agents"
            + " && mount --bind %s /etc/corosync/corosync.conf && mount --bind %s /var/lib/pacemaker"
            + " && mount -t tmpfs tmpfs /var/log/pacemaker && cd /var/lib/pacemaker"
            + " && install -d -o hacluster -g haclient -m 750 cib pengine blackbox cores /var/log/pacemaker/bundles"
            + " && chown -R hacluster:haclient cib";
    /**
     * Template of the initial CIB. It lowers dc-deadtime, because the first node would otherwise wait 20 s for a
     * designated controller.
     */
    private static final String CONFIGURATION = """
        <cib crm_feature_set="3.0.0" validate-with="pacemaker-3.0" admin_epoch="0" epoch="1" num_updates="0">
          <configuration>
            <crm_config><cluster_property_set id="options">
              <nvpair id="dc-deadtime" name="dc-deadtime" value="3s"/>
              %s
            </cluster_property_set></crm_config>
            <nodes/>
            <resources>%s</resources>
            <constraints/>
            <rsc_defaults><meta_attributes id="defaults">
              <nvpair id="stickiness" name="resource-stickiness" value="INFINITY"/>
            </meta_attributes></rsc_defaults>
          </configuration>
          <status/>
        </cib>
        """;

    /** Stands in for {@code After=corosync.service}. By itself, pacemakerd gives up on the engine after 15 s. */
    private static final String AWAIT_ENGINE = " && until corosync-cmapctl totem >/dev/null; do sleep 0.2; done";

    private static final Pattern ONLINE =
            Pattern.compile("<node name=\"node(\\d)\" [^>]*online=\"true\" [^>]*pending=\"false\"");

    private final Cluster cluster;
    private final Map<Integer, AuxiliaryDaemon> daemons = new ConcurrentHashMap<>();
    private String mounts = "";

    /**
     * Writes the initial configuration on all nodes.
     *
     * @param options the cluster options, as {@code <nvpair>} elements
     * @param resources the resource definitions, for example from {@link #dummy}
     */
    public PacemakerCluster(final Cluster cluster, final String options, final String resources) {
        this.cluster = cluster;
        try {
            for (final EngineUnderTest engine : cluster.engines()) {
                final Path directory = Files.createDirectories(directory(engine).resolve("cib"));
                Files.writeString(directory.resolve("cib.xml"), CONFIGURATION.formatted(options, resources));
            }
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the XML of a Dummy resource, which creates a state file on the node where it runs. */
    public static String dummy(final String name) {
        return "<primitive id=\"" + name + "\" class=\"ocf\" provider=\"pacemaker\" type=\"Dummy\">"
                + "<instance_attributes id=\"" + name + "-attributes\"><nvpair id=\"" + name + "-state\" name=\"state\""
                + " value=\"/var/lib/pacemaker/" + name + SUFFIX + "\"/></instance_attributes></primitive>";
    }

    private static Path directory(final EngineUnderTest engine) {
        return engine.configuration().resolveSibling(STATE);
    }

    /** Returns a node's detail log, to which all daemons of pacemaker append across restarts. */
    public Path log(final int node) {
        return directory(cluster.engine(node)).resolve("pacemaker.log");
    }

    /** Returns the processes of pacemaker on a node. */
    public List<ProcessHandle> processes(final int node) {
        return daemons.get(node).processes();
    }

    /** Replaces an installed file for the daemons that start from now on. */
    public void replaceFile(final String installed, final Path replacement) {
        mounts += " && mount --bind " + replacement + " " + installed;
    }

    public void start(final Collection<Integer> nodes) {
        for (final int node : nodes) {
            final EngineUnderTest engine = cluster.engine(node);
            daemons.put(
                    node,
                    new AuxiliaryDaemon(
                            engine,
                            DIRECTORIES.formatted(engine.configuration(), directory(engine)) + mounts + AWAIT_ENGINE,
                            "env",
                            "PCMK_logfile=/var/lib/pacemaker/pacemaker.log",
                            "PCMK_stderr=1",
                            "pacemakerd"));
        }
    }

    /** Shuts pacemaker down gracefully on a node. */
    void stop(final int node) {
        daemons.remove(node).stop(Await.TIMEOUT);
    }

    /** Simulates a host crash by killing pacemaker on a node and deleting the state of its resources. */
    public void kill(final int node) {
        final AuxiliaryDaemon daemon = daemons.remove(node);
        if (daemon != null) {
            daemon.close();
        }
        CommandRunner.run("find", directory(cluster.engine(node)).toString(), "-name", '*' + SUFFIX, "-delete")
                .orThrow();
    }

    /** Runs a command in pacemaker's environment on a node, without checking its exit status. */
    CommandRunner.Result tryRun(final int node, final String... command) {
        return daemons.get(node).run(command);
    }

    /** Runs a command that must succeed. It is not repeated, so it has the time of a whole wait. */
    String run(final int node, final String... command) {
        return daemons.get(node).run(Await.TIMEOUT, command).orThrow().output();
    }

    /** Waits until each of the given nodes sees exactly these nodes online, and the cluster has no pending actions. */
    public void awaitOnline(final Set<Integer> expected) {
        awaitMembers(expected);
        run(expected.iterator().next(), "crm_resource", "--wait");
    }

    /** Like {@link #awaitOnline}, after faults that may have killed a node while it was joining. */
    public void awaitRecovery(final Set<Integer> expected) {
        awaitMembers(expected);
        Await.until(
                "pacemaker has no pending actions",
                Await.TIMEOUT.plus(CIB_CALL),
                () -> {
                    final CommandRunner.Result result =
                            tryRun(expected.iterator().next(), "crm_resource", "--wait");
                    return result.status() == 0 ? Optional.empty() : Optional.of(result.output());
                },
                cluster::diagnosis);
    }

    private void awaitMembers(final Set<Integer> expected) {
        Await.until(
                "pacemaker sees the nodes " + expected,
                () -> {
                    for (final int node : expected) {
                        final String status =
                                tryRun(node, "crm_mon", "--output-as=xml", "-1").output();
                        final Set<Integer> online = new TreeSet<>();
                        ONLINE.matcher(status).results().forEach(found -> online.add(Integer.valueOf(found.group(1))));
                        if (!online.equals(expected)) {
                            return Optional.of("on node " + node + ": " + online + "\n" + status);
                        }
                    }
                    return Optional.empty();
                },
                cluster::diagnosis);
    }

    /**
     * Returns where and since when each resource runs. This is read from the state files that the agent creates on
     * start and removes on stop.
     */
    public Map<String, Run> resources() {
        final Map<String, Run> runs = new TreeMap<>();
        for (final EngineUnderTest engine : cluster.engines()) {
            try (var files = Files.newDirectoryStream(directory(engine), '*' + SUFFIX)) {
                for (final Path file : files) {
                    final BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
                    final Run run =
                            new Run(engine.nodeId(), attributes.fileKey() + " " + attributes.lastModifiedTime());
                    final Run other = runs.put(file.getFileName().toString().replace(SUFFIX, ""), run);
                    if (other != null) {
                        throw new AssertionError(file + " runs on two nodes: " + run + ", " + other);
                    }
                }
            } catch (final IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return runs;
    }

    /** One activation of a resource on a node, from start to stop. */
    public record Run(int node, String start) {}

    @Override
    public void close() {
        daemons.values().forEach(AuxiliaryDaemon::close);
        daemons.clear();
    }
}
