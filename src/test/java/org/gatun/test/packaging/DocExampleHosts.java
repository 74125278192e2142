package org.gatun.test.packaging;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.gatun.test.engines.Await;
import org.gatun.test.hosts.BridgedNetwork;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.CommandRunner;
import org.gatun.test.hosts.Network;

/**
 * The example hosts of the administrator documentation, with the same names and addresses, on which its steps are
 * executed. Each host has a checkout in {@code ~/gatun}, Gatun's package in {@code /mnt/gatun}, an apt source with
 * corosync's packages, and a fake {@code scp}. Not thread-safe.
 */
final class DocExampleHosts implements AutoCloseable {
    /** The hosts that get the Gatun package. {@code gamma} does not. */
    static final List<String> WITH_PACKAGE = List.of("alpha", "beta");

    static final List<String> NAMES = List.of("alpha", "beta", "gamma");
    private static final Pattern SECTION = Pattern.compile("^(\\w+) \\{$.*?^}\\n", Pattern.MULTILINE | Pattern.DOTALL);
    /**
     * Script that sets up a system as one of the hosts. The other hosts' files are available under {@code /mnt/HOST}.
     */
    private static final String PREPARE = """
        rm -f /usr/sbin/policy-rc.d /etc/apt/apt.conf.d/*packagekit
        printf '192.0.2.1 alpha\\n192.0.2.2 beta\\n192.0.2.3 gamma\\n' >>/etc/hosts
        printf 'APT::Get::Assume-Yes "true";\\n' >/etc/apt/apt.conf.d/pages
        rm -rf /etc/apt/sources.list /etc/apt/sources.list.d/* && echo 'deb [trusted=yes] file:/mnt/packages ./' >/etc/apt/sources.list
        touch /root/gatun/target/image/.built
        cat >/usr/local/bin/scp <<'END'
        #!/bin/bash
        for argument; do
          case $argument in
            *:/*) argument=/mnt/${argument%%:*}${argument#*:} ;;
            *:*) argument=/mnt/${argument%%:*}/root/${argument#*:} ;;
          esac
          arguments+=("$argument")
        done
        exec cp "${arguments[@]}"
        END
        chmod 755 /usr/local/bin/scp
        """;

    private static final String INDEX = """
        cd "$1" && for file in *.deb; do
          dpkg-deb -f "$file"; echo "Filename: ./$file"; stat -c 'Size: %s' "$file"; echo "SHA256: $(sha256sum <"$file" | cut -d' ' -f1)"; echo
        done >Packages
        """;

    private final Network network = new BridgedNetwork(NAMES.size());
    private final Map<String, OverlayRootFilesystem> roots = new LinkedHashMap<>();
    private final Map<String, BootedSystem> systems = new LinkedHashMap<>();

    /**
     * Creates and boots the hosts.
     *
     * @param prepare commands to run on each host before it boots; {@code $0} is the host name
     */
    DocExampleHosts(final String name, final String prepare) {
        this(name, Path.of("/"), prepare);
    }

    /** Creates and boots hosts from the given root file system. */
    DocExampleHosts(final String name, final Path base, final String prepare) {
        final Path packages = CheckoutPaths.work(name + "/packages");
        DebianPackageBuilder.repackInstalled(
                packages, "corosync", "corosync-notifyd", "pacemaker", "pacemaker-cli-utils");
        CommandRunner.run("sh", "-c", INDEX, "index", packages.toString()).orThrow();
        NAMES.forEach(host -> roots.put(host, new OverlayRootFilesystem(name + "-" + host, base)));
        roots.forEach((host, root) -> {
            root.mountCopy(CheckoutPaths.root(), "/root/gatun");
            root.mount(Path.of(DebianPackageBuilder.shared()).getParent(), "/mnt/gatun");
            root.mount(packages, "/mnt/packages");
            roots.forEach((other, files) -> root.mount(files.directory(), "/mnt/" + other));
            root.run("sh", "-ec", prepare + '\n' + PREPARE, host).orThrow();
            final int index = systems.size() + 1;
            network.host(index)
                    .run("ip", "address", "add", "192.0.2." + index + "/24", "dev", "eth0")
                    .orThrow();
            network.host(index)
                    .run("sh", "-ec", "ip link add eth1 link eth0 up type macvlan")
                    .orThrow();
            systems.put(host, new BootedSystem(root, "basic.target", network.host(index), host));
        });
        systems.values().forEach(system -> system.awaitActive("basic.target"));
        WITH_PACKAGE.forEach(host -> run(host, "apt-get update"));
    }

    /** Creates the configuration and key of INSTALL.md on alpha and beta. */
    void configureCluster() {
        for (final DocStep step : DocStep.of("INSTALL.md")) {
            if (step.file().filter(name -> name.endsWith("corosync.conf")).isPresent()
                    || step.text().contains("corosync-keygen")) {
                follow(step);
            }
        }
    }

    /** Executes all steps of a documentation page in order. */
    void follow(final String page) {
        DocStep.of(page).stream()
                .filter(step -> !step.has("move") && !step.has("store") && !step.has("guest") && !step.has("device"))
                .forEach(this::follow);
    }

    void follow(final DocStep step) {
        for (final String host : step.has("each")
                ? (step.has("store") ? NAMES : WITH_PACKAGE)
                : List.of(NAMES.stream().filter(step::has).findFirst().orElse("alpha"))) {
            if (step.file().isPresent()) {
                write(roots.get(host).file(step.file().get()), step.text());
            } else if (step.has("soon")) {
                await(host, step.text());
            } else {
                run(host, (step.has("checkout") ? "cd gatun\n" : "") + step.text());
            }
        }
    }

    /** Runs shell commands in root's home directory on a host, asserts that they succeed, and returns their output. */
    String run(final String host, final String commands) {
        final CommandRunner.Result result = tryRun(host, commands);
        assertTrue(
                result.isSuccess(),
                () -> host + ": " + commands + "status " + result.status() + '\n' + result.output() + journal(host));
        return result.output();
    }

    /** Returns the id of a host's init process, by which its namespaces can be entered. */
    long initPid(final String host) {
        return systems.get(host).initProcess().orElseThrow().pid();
    }

    /** Retries commands on a host until they succeed. */
    void await(final String host, final String commands) {
        Await.until(
                host + ": " + commands.strip(),
                () -> {
                    final CommandRunner.Result result = tryRun(host, commands);
                    return result.isSuccess() ? Optional.empty() : Optional.of(result.output());
                },
                () -> journal(host));
    }

    private String journal(final String host) {
        return tryRun(host, "journalctl --no-pager --lines=100").output();
    }

    private CommandRunner.Result tryRun(final String host, final String commands) {
        return systems.get(host)
                .run(
                        "env",
                        "HOME=/root",
                        "GATUN_PACKAGE_COMPRESSION=none",
                        "GATUN_JAVA_HOME=" + System.getProperty("java.home"),
                        "bash",
                        "-ec",
                        "cd\n" + commands);
    }

    /** Writes a file. In an existing {@code corosync.conf}, replaces only the sections that the text contains. */
    private static void write(final Path file, final String text) {
        try {
            String after = text;
            if (file.endsWith("corosync.conf") && Files.exists(file)) {
                after = Files.readString(file);
                for (final MatchResult section : SECTION.matcher(text).results().toList()) {
                    after = SECTION.matcher(after)
                                    .replaceAll(before -> before.group(1).equals(section.group(1))
                                            ? ""
                                            : Matcher.quoteReplacement(before.group()))
                            + section.group();
                }
            }
            Files.writeString(file, after);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        systems.values().forEach(BootedSystem::close);
        roots.values().forEach(OverlayRootFilesystem::close);
        network.close();
    }
}
