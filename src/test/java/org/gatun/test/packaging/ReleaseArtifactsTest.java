package org.gatun.test.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.CommandRunner;
import org.gatun.test.hosts.TestPrerequisite;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks the RPM, the tarball, the SBOM and the checksums, and runs the linters of both package formats. */
@Tag("interop")
@Tag("full")
@Timeout(value = 10, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("busy")
@Tag("packages")
class ReleaseArtifactsTest {
    private static final Path DIRECTORY = CheckoutPaths.work("release");
    /** Makes the host look like one without corosync to rpm. With {@code AOTMode=on}, an invalid cache is an error. */
    private static final String PROLOGUE = """
        cd "$0"; dpkg --force-depends --purge corosync-notifyd corosync; rm /etc/debian_version
        export GATUN_JAVA_OPTIONS=-XX:AOTMode=on
        drop_in=/etc/systemd/system/corosync.service.d/gatun.conf unit=/usr/lib/systemd/system/corosync.service
        """;

    @BeforeAll
    static void build() {
        PackageTest.require();
        TestPrerequisite.require(TestPrerequisite.PACKAGE_TOOLS);
        run("rm -f gatun*; GATUN_PACKAGE_COMPRESSION=none \"$0/packaging/package.sh\" \"$0/target/image\" .");
    }

    /** Runs a script in the directory of the artifacts. {@code $0} is the checkout. */
    private static String run(final String script) {
        final List<String> command = List.of(
                "bash", "-ec", "cd \"$1\"; " + script, CheckoutPaths.root().toString(), DIRECTORY.toString());
        return CommandRunner.run(command, "", Duration.ofMinutes(8)).orThrow().output();
    }

    private static void runWithoutCorosync(final String script) {
        try (OverlayRootFilesystem root = new OverlayRootFilesystem("release-root")) {
            root.run("bash", "-exc", PROLOGUE + script, DIRECTORY.toString()).orThrow();
        }
    }

    @Test
    void shouldPassLintian() {
        // Only the tests build uncompressed packages.
        run(
                "lintian --allow-root --fail-on error,warning --suppress-tags=uses-no-compression-for-{control,data}-tarball gatun_*.deb");
    }

    @Test
    void shouldPassRpmlint() {
        run("rpmlint --strict --config \"$0/packaging/rpm/rpmlint.toml\" gatun-*.rpm");
    }

    /** Only Debian has them in /usr/share/common-licenses. */
    @Test
    void shouldIncludeTheLicenceTextsInTheRpmAndTheTarball() {
        for (final String files : List.of(run("rpm -qpL gatun-*.rpm"), run("tar -tf gatun-*-linux-*.tar"))) {
            assertTrue(files.contains("/licenses/Apache-2.0") && files.contains("/licenses/LGPL-2.1"), files);
        }
    }

    /** TuneD 2.23 moved the directory of the profiles. */
    @Test
    void shouldIncludeTheProfileForOldAndNewTuned() {
        for (final String files : List.of(run("rpm -qlp gatun-*.rpm"), run("dpkg-deb -c gatun_*.deb"))) {
            assertTrue(files.contains("/usr/lib/tuned/gatun/tuned.conf"), files);
            assertTrue(files.contains("/usr/lib/tuned/profiles/gatun/tuned.conf"), files);
        }
        run("tar -xOf gatun-*-linux-*.tar --wildcards '*/share/tuned/gatun/tuned.conf' | grep ^summary=");
    }

    @Test
    void shouldListAllArtifactsAndJars() {
        assertEquals(run("printf '%s: OK\\n' gatun* | sort"), run("sha256sum --check SHA256SUMS | sort"));
        assertEquals(run("cd \"$0/target/image/lib\"; LC_ALL=C; sha256sum *.jar"), run("""
            jq -r '.components[] | select(.type == "library") | "\\(.hashes[0].content)  \\(.name)-\\(.version).jar"' *.cdx.json
            """));
        // The test's class path is in the layout of a Maven repository, which includes the group.
        run("""
            jq -r '.components[] | select(.group and .group != "org.gatun") | "/\\(.group | gsub("[.]"; "/"))/\\(.name)/"' *.cdx.json
            """)
                .lines()
                .forEach(
                        path -> assertTrue(System.getProperty("java.class.path").contains(path), path));
    }

    /** Compiles the module with a minimal policy that declares the two types. */
    @Test
    void shouldLabelTheEngineForSelinux() {
        final String contexts = run("""
            cat >base.cil <<END
            (class file (read)) (classorder (file)) (sid kernel) (sidorder (kernel)) (sensitivity s0) (sensitivityorder (s0))
            (user system_u) (role object_r) (userrole system_u object_r) (userlevel system_u (s0)) (userrange system_u ((s0) (s0)))
            (type bin_t) (type cluster_exec_t) (roletype object_r bin_t) (roletype object_r cluster_exec_t)
            (sidcontext kernel (system_u object_r bin_t ((s0) (s0)))) (allow bin_t self (file (read)))
            END
            secilc --mls true base.cil "$0/packaging/rpm/gatun.cil"
            { rpm -qlp gatun-*.rpm; tar -tf gatun-*.tar | sed 's|^|/opt/|'; } >paths
            while read -r pattern kind context; do path=$(grep -Ex "$pattern" paths); echo "$path $context"; done <file_contexts
            """);
        assertTrue(contexts.contains("/usr/lib/gatun/sbin/gatund system_u:object_r:cluster_exec_t:s0"), contexts);
    }

    /** Runs the scriptlets and triggers with Debian's rpm, beside a minimal package named corosync. */
    @Test
    void shouldInstallTheRpmWithAndWithoutCorosync() {
        runWithoutCorosync("""
            cat >/run/corosync.spec <<END
            Name: corosync
            Version: 3.1.9
            Release: 1
            Summary: test
            License: MIT
            %description
            %install
            echo 'echo C' | install -D /dev/stdin %{buildroot}/usr/sbin/corosync
            echo C | install -Dm644 /dev/stdin %{buildroot}$unit
            %files
            /usr/sbin/corosync
            $unit
            END
            rpmbuild --quiet -bb -D '_topdir /run/rpm' /run/corosync.spec
            corosync=$(echo /run/rpm/RPMS/*/*.rpm) rpm='rpm --force-debian --nodeps'

            $rpm -i gatun-*.rpm
            corosync -v | grep Gatun; grep -x LogsDirectory=cluster $unit; test -e /etc/sysconfig/gatun
            touch /etc/corosync/authkey /var/lib/corosync/ringid_1
            $rpm -i $corosync;              test "$(corosync)" = C; test -e $drop_in
            $rpm -e corosync;               corosync -v | grep Gatun; grep Gatun $unit
            $rpm -e gatun;                  test ! -L /usr/sbin/corosync; test ! -e $unit; test ! -e $drop_in

            $rpm -i gatun-*.rpm $corosync;  test ! -e $drop_in
            gatun switch;                   test -e $drop_in
            $rpm --reinstall gatun-*.rpm;   test -e $drop_in
            $rpm --reinstall $corosync;     test -e $drop_in
            $rpm -e gatun;                  test ! -e $drop_in; test ! -e /usr/lib/gatun
            $rpm --verify corosync
            ls /etc/corosync/authkey /var/lib/corosync/ringid_1
            """);
    }

    @Test
    void shouldInstallAndUpgradeTheTarballWithoutCorosync() {
        runWithoutCorosync("""
            tar -C /opt -xf gatun-*.tar; old=$(echo /opt/gatun-*)
            $old/bin/gatun switch --help | grep Usage:; test ! -e $drop_in
            $old/bin/gatun switch
            corosync -v | grep Gatun; grep -x StateDirectory=corosync $unit
            mv /var/lib/corosync /srv/state; ln -s /srv/state /var/lib/corosync
            cp -al $old /opt/gatun-next; /opt/gatun-next/bin/gatun switch; rm -r $old
            corosync-keygen; grep /opt/gatun-next/sbin/gatund $drop_in; test -z "$(grep StateDirectory $unit)"
            """);
    }
}
