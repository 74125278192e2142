package org.gatun.test.tools;

import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.gatun.examples.LeaderJob;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.CommandRunner;
import org.gatun.test.hosts.TestPrerequisite;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs {@code gatun dev} and {@code gatun store} from scripts, as the user nobody on a host of their own. */
@Tag("interop")
class StoreToolTest {
    /** Makes the image {@code $0} and the examples {@code $1} readable, and runs the script {@code $2}. */
    private static final String ENTER = """
        ip link set lo up
        mount -t tmpfs tmpfs /dev/shm && cd /dev/shm
        mkdir image && mount --bind "$0" image && cp -R "$1" examples && chmod -R a+rX examples
        mount -t tmpfs tmpfs /tmp
        PATH=$PWD/image/bin:$PWD/image/sbin:$PATH setpriv --reuid nobody --regid nogroup --clear-groups bash -exc "$2" ||
          { tail -n 30 *.log; exit 1; }
        """;

    private static final String FUNCTIONS = """
        await() { timeout 60 sh -c "until $1; do sleep 0.1; done"; }
        # Usage: fails STATUS PATTERN COMMAND…
        fails() { local status=0; "${@:3}" >last.log 2>&1 || status=$?; [ $status = $1 ] && grep -e "$2" last.log; }
        job() { exec image/lib/runtime/bin/java -XX:TieredStopAtLevel=1 -cp 'examples:image/lib/*' org.gatun.examples.LeaderJob; }
        dev() { : >dev.log; gatun dev "$@" >dev.log 2>&1 & dev=$!; await 'grep ^Ready dev.log'; }
        stop() { kill $1; wait $1; }
        """;

    private static void run(final String script) throws URISyntaxException {
        TestPrerequisite.require(TestPrerequisite.ROOT, TestPrerequisite.UNSHARE, TestPrerequisite.GATUN_IMAGE);
        final Path examples = Path.of(LeaderJob.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        final List<String> command =
                new ArrayList<>(List.of("unshare -n -p --kill-child --mount-proc sh -ec".split(" ")));
        command.addAll(List.of(ENTER, CheckoutPaths.image().toString(), examples.toString(), FUNCTIONS + script));
        CommandRunner.run(command, "", Duration.ofMinutes(4)).orThrow();
    }

    @Test
    void shouldRunTheExampleOfTheReadme() throws URISyntaxException {
        run("""
            dev
            job >job.log 2>&1 &
            await 'grep -s "leading with token" job.log'
            gatun store locks jobs | grep -E "^election/report +holder +[0-9]+ +1 +$! "
            grep -q image/lib/native/librocksdbjni.so /proc/$dev/maps
            stop $dev
            test -z "$(find /tmp -name 'gatun*')"
            """);
    }

    @Test
    @Tag("full")
    void shouldSelectTheEngineBySuffixAndRevokeASession() throws URISyntaxException {
        run("""
            fails 1 '"gatun dev"' gatun store get jobs key --timeout 100ms
            dev other
            fails 1 'already running' gatun dev
            export GATUN_IPC_NAME_SUFFIX=-second
            dev
            job >first.log 2>&1 & first=$!
            await 'grep -s leading first.log'
            job >second.log 2>&1 &
            await 'gatun store locks jobs --json | jq -e ".locks[1].role == \\"waiter\\""'
            gatun store revoke jobs "$(gatun store sessions jobs --json | jq -r ".sessions[] | select(.pid == $first).id")"
            await 'grep leading second.log'
            fails 3 'does not exist' gatun store revoke jobs unknown
            """);
    }

    @Test
    @Tag("full")
    void shouldReadAndWriteKeys() throws URISyntaxException {
        run("""
            dev s --directory data --quota 3M
            head -c 1M /dev/urandom >value
            gatun store put s big/1 <value
            gatun store put s big/2 <value
            fails 1 quota gatun store put s big/3 <value
            fails 1 '1 MiB' gatun store put s big/3 </dev/zero
            revision=$(gatun store put s --json --if-revision 0 -- $'a\\nb' -é | jq .revision)
            fails 3 revision gatun store put s --if-revision 0 $'a\\nb' other
            stop $dev
            dev s --directory data --quota=2G
            grep -qzx -e -Xmx8192m /proc/$dev/cmdline
            gatun store get s big/1 | cmp - value
            gatun store get s big/2 --json | jq -r .value_base64 | base64 -d | cmp - value
            gatun store list s --json --values | jq -e '[.entries[] | .key, .value] == ["a\\nb", "-é", "big/1", null, "big/2", null]'
            test "$(gatun store list s big/ | xargs)" = 'big/1 big/2'
            gatun store status s --json | jq -e '.health == "healthy" and .quota_bytes == 2147483648'
            gatun store delete s --if-revision $revision $'a\\nb'
            fails 3 'does not exist' gatun store get s $'a\\nb'
            fails 1 'standard output' sh -c 'gatun store list s >/dev/full'
            fails 2 'missing argument: <key>' gatun store get s
            fails 2 'expects a size' gatun store serve s --quota 1X
            fails 4 'gatun store serve unknown' gatun store get unknown key --timeout 2s
            """);
    }

    /** No engine runs at that time. */
    @Test
    void shouldBackUpTheDirectoryOfAKilledServer() throws URISyntaxException {
        run("""
            dev s --directory data
            head -c 1M /dev/urandom >value
            gatun store put s big <value
            gatun store put s last 7
            kill -9 $dev
            wait $dev || true
            list() { find data -type f -exec md5sum {} + | sort; }
            before=$(list)
            gatun store backup s backup --directory data/s | grep '^wrote revision'
            test "$before" = "$(list)"
            rm data/s/LOCK
            gatun store backup s backup --directory data/s
            fails 1 'belongs to store.s' gatun store backup other backup --directory data/s
            fails 1 'no data' gatun store backup s backup --directory data
            fails 2 'cannot connect' gatun store status s --timeout 100ms
            fails 3 'missing argument' gatun store status
            gunzip <backup | tail -c 40 | grep -a last
            """);
    }

    /** The daemon has no {@code uidgid} section, and the second node of its nodelist is down. */
    @Test
    @Tag("full")
    void shouldServeBesideADaemonOfTheSameUser() throws URISyntaxException {
        run("""
            serve() { gatun store serve $1 --directory $1 --voters 1 >$1.log 2>&1 & }
            serve s
            await 'grep -s "waiting for the engine" s.log'
            stop $!
            serve s; server=$!
            serve copy
            printf '%s\\n' 'totem {' 'version: 2' 'cluster_name: test' 'secauth: off' } 'system {' "state_dir: $PWD" } 'nodelist {' \\
              'node {' 'nodeid: 1' "name: $(uname -n)" 'ring0_addr: 127.0.0.1' } 'node {' 'nodeid: 2' 'ring0_addr: 127.0.0.2' } } >conf
            gatund -f -c conf -l pid >engine.log 2>&1 &
            await 'grep "gatun store create s" s.log'
            fails 1 'gatun store create s' gatun store put s key value
            gatun store create s
            gatun store put s key value
            test "$(gatun store voters s)" = 1
            fails 1 'serve: .*directory' gatun store serve s --directory s
            gatun store backup s backup
            fails 1 'not a regular file' gatun store backup s /dev/stdout
            fails 1 'lost or not created' gatun store restore s backup
            head -c -4 backup >truncated
            fails 1 'cannot read the backup truncated: .*truncated' gatun store restore copy truncated
            gatun store restore copy backup
            test "$(gatun store get copy key)" = value
            fails 1 'cannot read s: it is in use' gatun store backup s backup --directory s
            stop $server
            """);
    }
}
