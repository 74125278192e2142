package org.gatun.test.ipc;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.CommandRunner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that, besides root, only the users and groups in {@code uidgid} may connect, with Gatun and C corosync alike.
 */
@Tag("interop")
class AccessTest {
    private static final int NOBODY = 65_534;
    private static final int OTHER = 2;

    @Test
    void shouldAdmitOnlyConfiguredUsers() {
        try (Cluster cluster = new Cluster(new EngineMix("GC"), ClusterSettings.QUICK, 52)) {
            cluster.engines()
                    .forEach(engine -> engine.editConfiguration(text -> text + "uidgid {\n    uid: nobody\n}\n"));
            cluster.start();
            for (final EngineUnderTest engine : cluster.engines()) {
                assertTrue(connectAs(engine, NOBODY, OTHER).isSuccess(), engine::toString);
                assertFalse(connectAs(engine, OTHER, NOBODY).isSuccess(), engine::toString);
            }
        }
    }

    @Test
    void shouldAdmitUserOnlyWhileUidgidKeyExists() {
        try (Cluster cluster = new Cluster(new EngineMix("GC"), ClusterSettings.QUICK, 53).start()) {
            for (final EngineUnderTest engine : cluster.engines()) {
                assertFalse(connectAs(engine, NOBODY, NOBODY).isSuccess(), engine::toString);
                for (final String key : new String[] {"uidgid.uid." + NOBODY, "uidgid.gid." + NOBODY}) {
                    engine.run("corosync-cmapctl", "-s", key, "u8", "1").orThrow();
                    assertTrue(connectAs(engine, NOBODY, NOBODY).isSuccess(), () -> key + " on " + engine);
                    assertFalse(connectAs(engine, OTHER, OTHER).isSuccess(), () -> key + " on " + engine);
                    engine.run("corosync-cmapctl", "-d", key).orThrow();
                    assertFalse(connectAs(engine, NOBODY, NOBODY).isSuccess(), () -> key + " on " + engine);
                }
            }
        }
    }

    private static CommandRunner.Result connectAs(final EngineUnderTest engine, final int uid, final int gid) {
        return engine.run(
                "setpriv",
                "--reuid",
                Integer.toString(uid),
                "--regid",
                Integer.toString(gid),
                "--clear-groups",
                "corosync-cpgtool");
    }
}
