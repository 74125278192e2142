package org.gatun.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.gatun.StateLostException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A store with three voters in a cluster of six nodes. */
@Tag("full")
class StoreVotersTest extends StoreFixture {
    private static final List<Integer> OTHERS = List.of(4, 5, 6);

    StoreVotersTest() {
        super(6);
        replicaOptions = replicaOptions.withVoterCount(3);
    }

    private Store moveVotersWhileTheFirstDiskHangs() {
        OTHERS.forEach(this::start);
        cluster.hangDisk(1);
        final Store store = open(5);
        store.admin().changeVoters(Set.of(3, 4, 5));
        return store;
    }

    @Test
    void shouldEndTheGrantOfAHolderWhoseServerHasMissedAChangeOfTheVoters() throws Exception {
        lease = SHORT_LEASE;
        final LockGrant held = openAll()[1].lock("l").acquire();
        final Store store = moveVotersWhileTheFirstDiskHangs();
        cluster.partition(1, 2);
        store.lock("l").tryAcquire(TIMEOUT).orElseThrow();
        assertFalse(held.isHeld());
    }

    @Test
    void shouldKeepALockWhenAMinorityWithOutdatedVotersReturns() throws Exception {
        create();
        final LockGrant held = open(4).lock("l").acquire();
        final Store store = moveVotersWhileTheFirstDiskHangs();
        cluster.partition(1, 2);
        cluster.repairDisk(1);
        store.get("ready");
        cluster.heal();
        awaitReady(1);
        assertEquals(Optional.empty(), store.lock("l").tryAcquire(Duration.ofSeconds(1)));
        assertTrue(held.isHeld());
    }

    @Test
    void shouldCreateNoSecondStoreWhileTheVotersRestart() {
        openAll()[1].put("a", bytes("x"));
        ALL.forEach(this::stop);
        OTHERS.forEach(this::start);
        final Store store = open(4);
        assertThrows(StateLostException.class, () -> store.get("a"));
        ALL.forEach(this::start);
        assertEquals("x", text(store.get("a").orElseThrow()));
    }
}
