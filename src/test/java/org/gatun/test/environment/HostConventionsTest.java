package org.gatun.test.environment;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.CommandRunner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs one engine from a script, on a host whose {@code /etc} and processes are its own. */
@Tag("interop")
class HostConventionsTest {
    /** Its arguments are the image and the configuration file. */
    private static final String PRELUDE = """
        exec 2>&1
        image=$0 file=$1 work=${1%/*} PATH=$0/sbin:$PATH
        mkdir $work/etc && mount -t tmpfs tmpfs $work/etc && mkdir $work/etc/{upper,work}
        mount -t overlay overlay -o lowerdir=/etc,upperdir=$work/etc/upper,workdir=$work/etc/work /etc
        mount -t tmpfs tmpfs /run && mount -t tmpfs tmpfs /dev/shm
        await() { for _ in {1..300}; do "$@" >/dev/null 2>&1 && return; sleep 0.1; done; "$@"; }
        """;

    private static void assertPrints(final String expected, final String script) {
        try (Cluster cluster = new Cluster(new EngineMix("G"), ClusterSettings.DEFAULT, 74)) {
            final EngineUnderTest engine = cluster.engine(1);
            final List<String> command = List.of(
                    "unshare",
                    "-mpf",
                    "--mount-proc",
                    "--kill-child",
                    "bash",
                    "-c",
                    PRELUDE + script,
                    CheckoutPaths.image().toString(),
                    engine.configuration().toString());
            assertEquals(
                    expected,
                    CommandRunner.run(engine.onHost(command), "", Duration.ofMinutes(2))
                            .output());
        }
    }

    @Test
    void shouldReturnFromABackgroundStartWhenTheEngineRunsOrHasFailed() {
        assertPrints(
                "totem.version (u32) = 2\nAnother Corosync instance is already running: /run/corosync.pid is locked\nstatus 18\n",
                """
            said=$(gatund -c $file 2>&1) && pidof -q corosync && corosync-cmapctl -g totem.version
            gatund -c $file || echo status $?
            """);
    }

    @Test
    void shouldIgnoreOptionsAfterTwoDashes() {
        assertPrints("status 8\n", """
            echo GATUN_JAVA_OPTIONS=-XX:+Nope >/etc/default/gatun
            gatund -t -c $file -- -x 2>/dev/null || echo status $?
            """);
    }

    @Test
    void shouldNameTheLineOfABadEnvironmentFile() {
        assertPrints("""
            /etc/default/gatun:2: the JVM does not start with these GATUN_JAVA_OPTIONS: a comment must stand on a line of its own
            status 8
            1
            /etc/default/gatun:2: the JVM does not start
            /etc/default/gatun:1: the line has no effect
            status 0
            """, """
            printf '# Options\\nGATUN_JAVA_OPTIONS=-Xmx64m  # small host\\n' >/etc/default/gatun
            gatund -t -c $file || echo status $?
            $image/bin/gatun check $file | grep -c 'error.*/etc/default/gatun:2: '
            GATUN_JAVA_OPTIONS=-XX:+NoSuchOption gatund -f -c $file 2>/dev/null | cut -c1-44
            printf 'export GATUN_JAVA_OPTIONS=-Xmx64m\\r\\nGATUN_JAVA_OPTIONS=-Xoverridden\\nGATUN_JAVA_OPTIONS="-Xmx64m\\r\\n  -Xss1m"\\r\\n' >/etc/default/gatun
            gatund -t -c $file 2>&1 | cut -c1-44; echo status ${PIPESTATUS[0]}
            """);
    }

    /** A container gets its host's zone by a mount over the target of the link. */
    @Test
    void shouldLogTheTimeOfLibc() {
        assertPrints("0\n", """
            unset TZ && ln -sfn /usr/share/zoneinfo/Etc/UTC /etc/localtime && mount --bind /usr/share/zoneinfo/Asia/Kolkata /etc/localtime
            gatund -f -c $file 2>$work/log &
            await grep -q 'starting up' $work/log
            echo $((($(date -d "$(head -c 15 $work/log)" +%s) - $(date +%s)) / 600))
            """);
    }

    /** A copy of libqb with another directory stands in for the build of its makers. */
    @Test
    void shouldPutTheSocketFilesWhereLibqbLooks() {
        assertPrints("totem.version (u32) = 2\ntotem.version (u32) = 2\n/run/cmap\n", """
            install -D /dev/null /etc/libqb/force-filesystem-sockets
            library=$(ldd /usr/sbin/corosync | awk '/libqb/ { print $3 }')
            perl -0777 -pe 's{\\0/tmp\\0}{\\0/run\\0}g' $library >$work/libqb && mount --bind $work/libqb $library
            gatund -c $file && corosync-cmapctl -g totem.version && $image/bin/corosync-cmapctl -g totem.version && ls /run/cmap
            """);
    }

    /** The resolver's configuration is a pipe, so each lookup blocks. */
    @Test
    void shouldNotifyWhileNoNameResolves() {
        assertPrints("is now quorate\n10.77.0.1[1] ip:10.77.0.1 left\n", """
            gatund -c $file
            mkfifo $work/silent && mount --bind $work/silent /etc/resolv.conf
            $image/bin/corosync-notifyd -f -o >$work/said 2>&1 &
            await grep -q 'is now quorate' $work/said && echo is now quorate
            corosync-cmapctl -s runtime.members.1.status str left
            await grep -q ' left$' $work/said; sed -n 's/^.notice. \\(.* left\\)$/\\1/p' $work/said
            """);
    }
}
