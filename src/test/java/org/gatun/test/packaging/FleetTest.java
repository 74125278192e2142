package org.gatun.test.packaging;

import static org.gatun.test.packaging.DocExampleHosts.NAMES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.CommandRunner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Upgrades three hosts as configuration management does: all at once, and with the shipped Ansible playbook. */
@Tag("interop")
@Tag("full")
@Tag("busy")
@Tag("packages")
@Timeout(value = 15, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class FleetTest {
    private static final String CONFIGURE = """
        {
          printf 'totem {\\nversion: 2\\ncluster_name: fleet\\nsecauth: off\\n}\\nquorum {\\nprovider: corosync_votequorum\\n}\\nnodelist {\\n'
          printf 'node {\\nnodeid: %s\\nname: %s\\nring0_addr: 192.0.2.%s\\n}\\n' 1 alpha 1 2 beta 2 3 gamma 3
          printf '}\\nlogging {\\nto_logfile: yes\\nlogfile: /var/log/corosync/fleet.log\\n}\\n'
        } >/etc/corosync/corosync.conf
        systemctl start corosync
        """;

    /** Runs the playbook of package {@code $0} with directory {@code $1}. The remaining arguments are hosts and their init processes. */
    private static final String PLAY = """
        cd "$1" && shift && export HOME=$PWD ANSIBLE_SSH_TRANSFER_METHOD=piped ANSIBLE_PIPELINING=1 LC_ALL=C.UTF-8
        printf '%s ansible_host=%s ansible_python_interpreter=/usr/bin/python3 ansible_become=false\\n' "$@" >hosts
        cat >ssh <<'END'
        #!/bin/bash
        exec nsenter -t "${@: -2:1}" -a --root --wd env -i HOME=/root PATH=/usr/sbin:/usr/bin:/sbin:/bin sh -c "${@: -1}"
        END
        chmod 755 ssh
        dpkg-deb --fsys-tarfile "$0" | tar -xO ./usr/share/doc/gatun/examples/playbook.yml >playbook.yml
        ANSIBLE_SSH_EXECUTABLE=$PWD/ssh ansible-playbook -i hosts playbook.yml -e package="$0" </dev/null 2>&1 | cat
        """;

    private static final String QUORUM_LOSSES = "grep -c 'non-primary' /var/log/corosync/fleet.log || true";

    private static String play(final DocExampleHosts hosts) {
        final List<String> command = new ArrayList<>(List.of(
                "bash",
                "-eo",
                "pipefail",
                "-c",
                PLAY,
                DebianPackageBuilder.shared(),
                CheckoutPaths.work("fleet/ansible").toString()));
        NAMES.forEach(host -> command.addAll(List.of(host, Long.toString(hosts.initPid(host)))));
        return CommandRunner.run(command, "", Duration.ofMinutes(6)).orThrow().output();
    }

    private static List<String> onAll(final DocExampleHosts hosts, final String commands) {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            return NAMES.stream()
                    .map(host -> CompletableFuture.supplyAsync(
                            () -> hosts.run(host, commands).strip(), threads))
                    .toList()
                    .stream()
                    .map(CompletableFuture::join)
                    .toList();
        }
    }

    @Test
    void shouldKeepQuorumThroughASimultaneousUpgradeAndFinishItWithThePlaybook() {
        AdministratorPagesTest.require();
        try (DocExampleHosts hosts = new DocExampleHosts("fleet", "")) {
            onAll(hosts, CONFIGURE);
            play(hosts);
            hosts.await("alpha", "gatun status | grep 'Running Gatun .* on all members'");

            final String pid = "systemctl show -P MainPID corosync";
            final List<String> before = onAll(hosts, pid);
            final List<String> losses = onAll(hosts, QUORUM_LOSSES);
            // Unpack first, because a slow host would otherwise upgrade after the others have finished.
            onAll(hosts, "dpkg --unpack /mnt/gatun/*.deb");
            onAll(hosts, "dpkg --configure gatun && dpkg --status gatun | grep 'install ok installed'");
            final List<String> after = onAll(hosts, pid);
            final List<Integer> outdated = IntStream.range(0, NAMES.size())
                    .filter(i -> before.get(i).equals(after.get(i)))
                    .boxed()
                    .toList();
            assertTrue(outdated.size() >= 2, () -> before + " became " + after);
            final List<String> lossesAfter = onAll(hosts, QUORUM_LOSSES);
            outdated.forEach(i -> assertEquals(losses.get(i), lossesAfter.get(i)));
            final String status = hosts.run("alpha", "! gatun status && ! gatun status --json");
            assertTrue(status.matches("(?s)WARNING: the engine on .* replaced by version.*restart-pending.*"), status);
            assertTrue(status.contains("installed_version"), status);

            play(hosts);
            hosts.await("alpha", "gatun status");
            final String repeated = play(hosts);
            assertEquals(
                    3, Pattern.compile("changed=0 ").matcher(repeated).results().count(), repeated);

            // This is how needrestart decides whether to restart a unit.
            hosts.run("alpha", """
                perl -e 'our %nrconf; do "/etc/needrestart/needrestart.conf";
                  exit !grep { "corosync.service" =~ $_ && !$nrconf{override_rc}{$_} } keys %{$nrconf{override_rc}}'
                """);
        }
    }
}
