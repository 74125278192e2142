package org.gatun.replica.protocol;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.gatun.StateMachine;

/** A test state machine whose state is the list of applied commands. A command's result is its position in that list,
 * followed by its log index. */
public final class RecordingStateMachine implements StateMachine {
    /** The default of {@link #throwing}. */
    static final long THROWING = -1;

    private final List<Long> log = new ArrayList<>();
    /** The command for which {@link #apply} throws. */
    long throwing = THROWING;

    /** A command for which {@link #apply} throws an {@link Error}, or 0. */
    public long fatal;
    /** Whether {@link #onRecovery} throws. */
    boolean recoveryFails;
    /** The number of bytes by which a snapshot is longer than the state. */
    int padding;
    /** The number of snapshots of a state that is not empty. */
    int snapshots;

    /** The index of the last recovery before each command that this machine has applied, by the command's index. */
    final Map<Long, Long> recoveries = new HashMap<>();

    private final boolean savesRecovery;
    private long lastRecovery;
    private boolean isUsed;
    private boolean snapshotFails;

    public RecordingStateMachine() {
        this(/* savesRecovery= */ false);
    }

    /** Creates a machine whose snapshots may include the index of the last recovery, as a negative number. */
    RecordingStateMachine(final boolean savesRecovery) {
        this.savesRecovery = savesRecovery;
    }

    public List<Long> log() {
        return List.copyOf(log);
    }

    /** Returns whether this machine has applied a command or restored a snapshot. */
    boolean isUsed() {
        return isUsed;
    }

    public static byte[] bytes(final long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    /** Makes {@link #snapshot} run out of memory, or work again. */
    void setSnapshotFails(final boolean fails) {
        snapshotFails = fails;
    }

    @Override
    public byte[] apply(final long index, final ByteBuffer command) {
        isUsed = true;
        if (command.getLong(0) == throwing) {
            throw new IllegalArgumentException("test");
        }
        if (fatal != 0 && command.getLong(0) == fatal) {
            throw new StackOverflowError("test");
        }
        log.add(command.getLong());
        recoveries.put(index, lastRecovery);
        return ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(log.size() - 1)
                .putLong(index)
                .array();
    }

    @Override
    public void onRecovery(final long index) {
        if (recoveryFails) {
            throw new IllegalStateException("test");
        }
        lastRecovery = index;
    }

    @Override
    public void snapshot(final OutputStream out) throws IOException {
        if (snapshotFails) {
            throw new OutOfMemoryError("test");
        }
        snapshots += log.isEmpty() ? 0 : 1;
        for (final long command : log) {
            out.write(bytes(command));
        }
        if (savesRecovery) {
            out.write(bytes(-lastRecovery));
        }
        out.write(new byte[padding]);
    }

    @Override
    public void restore(final InputStream in) throws IOException {
        isUsed = true;
        log.clear();
        final ByteBuffer snapshot = ByteBuffer.wrap(in.readAllBytes());
        while (snapshot.hasRemaining()) {
            log.add(snapshot.getLong());
        }
        lastRecovery = -log.stream().reduce(0L, Math::min);
        log.removeIf(command -> command <= 0);
    }
}
