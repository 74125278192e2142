package org.gatun.replica.host;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.gatun.Gatun;
import org.gatun.GatunException;
import org.gatun.Replica;
import org.gatun.ReplicaOptions;
import org.gatun.StateMachine;
import org.gatun.ipc.api.CsError;
import org.gatun.replica.apply.Applier;
import org.gatun.replica.log.DurableLogStore;
import org.gatun.replica.port.Disk;
import org.gatun.spi.DiskGate;
import org.gatun.spi.ReplicaProvider;

/** Provides replicas that run on a process group. */
public final class GroupReplicaProvider implements ReplicaProvider {
    /** Creates the provider. Only {@link java.util.ServiceLoader} should call this. */
    public GroupReplicaProvider() {}

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // Nothing waits for a replica that is closed late.
    public Replica start(
            final Gatun gatun,
            final DiskGate gate,
            final BooleanSupplier isInListener,
            final String name,
            final StateMachine machine,
            final ReplicaOptions options,
            final Runnable onClose) {
        final Deadline deadline = new Deadline(options.startTimeout());
        // On a thread of its own, because neither a stalled disk nor the state machine heeds the deadline.
        final CompletableFuture<GroupReplica> loaded = CompletableFuture.supplyAsync(
                () -> new GroupReplica(gatun, gate, name, machine, options, isInListener, onClose).load(),
                task -> Thread.ofPlatform().name("gatun-replica-start").daemon().start(task));
        try {
            return loaded.get(deadline.remainingNs(), TimeUnit.NANOSECONDS).start(deadline);
        } catch (final ExecutionException e) {
            if (e.getCause() instanceof final Error error) {
                throw error;
            }
            throw e.getCause() instanceof final RuntimeException failure
                    ? failure
                    : new GatunException("replica " + name + " cannot start", CsError.FAILED_OPERATION, e.getCause());
        } catch (final TimeoutException e) {
            loaded.thenAccept(GroupReplica::close);
            throw new GatunException(
                    "replica " + name + " timed out: the disk or the state machine's first snapshot is slow",
                    CsError.TIMEOUT);
        } catch (final InterruptedException e) {
            loaded.thenAccept(GroupReplica::close);
            throw EventMonitor.interrupted(e);
        }
    }

    @Override
    public void load(final Path directory, final String name, final StateMachine machine) throws IOException {
        final Path current = directory.resolve("CURRENT");
        if (Files.notExists(current)) {
            throw new IOException("it has no data");
        }
        // RocksDB locks this file, except when it only reads. A copy of the directory may lack it, and is then not in
        // use.
        final Path lock = directory.resolve("LOCK");
        try (FileChannel file = FileChannel.open(Files.exists(lock) ? lock : current);
                FileLock shared = file.tryLock(0, Long.MAX_VALUE, true)) {
            if (shared == null) {
                throw new IOException("it is in use. Stop its server first");
            }
            try (Disk disk = RocksDbDisk.openReadOnly(directory)) {
                ReplicaDirectory.checkOwner(disk, name);
                DurableLogStore.replay(disk, new Applier(machine, Set.of()));
            }
        }
    }
}
