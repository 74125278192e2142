package org.gatun.test.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.gatun.test.engines.Await;
import org.gatun.test.hosts.BridgedNetwork;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.CommandRunner;
import org.gatun.test.hosts.Host;
import org.gatun.test.hosts.Network;
import org.gatun.test.hosts.TestPrerequisite;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Unpacks the OCI image with umoci, and runs it with runc: with its own user and command, and no capabilities. */
@Tag("interop")
@Tag("full")
@Tag("busy")
@Tag("packages")
class ContainerImageTest {
    private static final Path DIRECTORY = CheckoutPaths.work("container");
    /** The cipher needs the image's OpenSSL: the engine does not start without the configured provider. */
    private static final String PREPARE = """
        rm -rf ./*; "$0/packaging/package.sh" "$0/target/image" . oci
        mkdir layout etc; tar -C layout -xf gatun-*-oci-*.tar
        umoci unpack --image "layout:$(umoci list --layout layout)" bundle
        cat >etc/corosync.conf <<END
        totem {
            version: 2
            cluster_name: containers
            crypto_cipher: aes256
            crypto_hash: sha256
        }
        nodelist {
        $(for i in 1 2 3; do printf 'node {\\nnodeid: %s\\nname: node%s\\nring0_addr: 10.77.0.%s\\n}\\n' $i $i $i; done)
        }
        quorum {
            provider: corosync_votequorum
        }
        uidgid {
            uid: gatun
        }
        gatun {
            crypto_provider: openssl
        }
        END
        head -c 256 /dev/urandom >etc/authkey; chmod 400 etc/authkey; chown -R 10001 etc
        """;
    /**
     * Writes the bundle of container {@code $1} in network namespace {@code $2}. The root is read-only, and the volume
     * is a copy of the image's directory, as in Docker. With {@code AOTMode=on}, an invalid cache is an error.
     */
    private static final String CONFIGURE = """
        mkdir "$1"; cp -a bundle/rootfs/var/lib/corosync "$1/state"
        jq --arg name "$1" --arg net "/run/netns/$2" --arg here "$PWD" '
          .hostname = $name | .root = {path: "\\($here)/bundle/rootfs", readonly: true}
          | .process += {terminal: false, capabilities: {}} | .process.env += ["GATUN_JAVA_OPTIONS=-XX:AOTMode=on"]
          | (.linux.namespaces[] | select(.type == "network")).path = $net
          | .mounts |= map(select(.destination != "/var/lib/corosync")) + [
              {destination: "/var/lib/corosync", source: "\\($here)/\\($name)/state", options: ["bind"]},
              {destination: "/etc/corosync", source: "\\($here)/etc", options: ["bind", "ro"]}]
        ' bundle/config.json >"$1/config.json"
        """;

    private static String script(final String script, final String... arguments) {
        final List<String> command = new ArrayList<>(List.of(
                "env",
                "-C",
                DIRECTORY.toString(),
                "bash",
                "-ec",
                script,
                CheckoutPaths.root().toString()));
        command.addAll(List.of(arguments));
        return CommandRunner.run(command, "", Duration.ofMinutes(4)).orThrow().output();
    }

    private static List<String> runcCommand(final String... arguments) {
        return Stream.concat(Stream.of("runc", "--root", DIRECTORY + "/runc"), Stream.of(arguments))
                .toList();
    }

    private static CommandRunner.Result runc(final String... arguments) {
        return CommandRunner.run(runcCommand(arguments), "");
    }

    /** Container names are also the names of cgroups, so they are unique on the machine. */
    private static String container(final int node) {
        return "gatun-" + ProcessHandle.current().pid() + "-" + node;
    }

    private static Process start(final Host host) throws IOException {
        final String name = "node" + host.index();
        script(CONFIGURE, name, host.namespace());
        return new ProcessBuilder(runcCommand("run", "--bundle", DIRECTORY + "/" + name, container(host.index())))
                .redirectErrorStream(true)
                .redirectOutput(DIRECTORY.resolve(name + ".log").toFile())
                .start();
    }

    private static void awaitQuorum(final int node, final int members) {
        Await.until(
                "node " + node + " is in a quorate ring of " + members,
                () -> Optional.of(runc("exec", container(node), "corosync-quorumtool", "-s")
                                .output())
                        .filter(status -> !status.matches("(?s).*Nodes: +" + members + "\n.*Quorate: +Yes.*")),
                () -> script("tail -n 30 node*.log"));
    }

    @Test
    void shouldFormARingOfThreeUnprivilegedContainers() throws IOException, InterruptedException {
        TestPrerequisite.require(
                TestPrerequisite.ROOT,
                TestPrerequisite.NAMESPACES,
                TestPrerequisite.GATUN_IMAGE,
                TestPrerequisite.ASCIIDOCTOR,
                TestPrerequisite.OCI_RUNTIME);
        script(PREPARE);
        final List<Process> containers = new ArrayList<>();
        try (Network network = new BridgedNetwork(3)) {
            try {
                for (final Host host : network.hosts()) {
                    containers.add(start(host));
                }
                network.hosts().forEach(host -> awaitQuorum(host.index(), 3));

                final String engine = script("cat /proc/$(runc --root runc state $1 | jq .pid)/status", container(1));
                assertTrue(engine.startsWith("Name:\tcorosync\n"), engine);
                assertTrue(engine.contains("Uid:\t10001\t10001\t10001\t10001\n"), engine);
                assertTrue(engine.contains("CapEff:\t0000000000000000\n"), engine);
                final String status =
                        runc("exec", container(1), "gatun", "status").output();
                assertTrue(status.contains("node3"), status);

                runc("kill", container(3), "TERM").orThrow();
                assertTrue(containers.getLast().waitFor(Await.TIMEOUT));
                assertEquals(0, containers.getLast().exitValue());
                awaitQuorum(1, 2);
                assertTrue(Files.exists(DIRECTORY.resolve("node3/state/ringid_3")));
                final String log = Files.readString(DIRECTORY.resolve("node3.log"));
                assertFalse(log.contains(" error "), log);
            } finally {
                network.hosts().forEach(host -> runc("delete", "--force", container(host.index())));
            }
        }
    }
}
