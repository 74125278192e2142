package org.gatun.replica;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.gatun.StateMachine;

/** A test state machine whose state is the list of applied commands. A command's result is its index. */
final class RecordingStateMachine implements StateMachine {
    private final List<Long> log = new ArrayList<>();
    private boolean isUsed;

    List<Long> log() {
        return List.copyOf(log);
    }

    /** Returns whether this machine has applied a command or restored a snapshot. */
    boolean isUsed() {
        return isUsed;
    }

    /** Marks this machine as unused until it next applies a command or restores a snapshot. */
    void markUnused() {
        isUsed = false;
    }

    static byte[] bytes(final long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    @Override
    public byte[] apply(final ByteBuffer command) {
        isUsed = true;
        log.add(command.getLong());
        return bytes(log.size() - 1);
    }

    @Override
    public byte[] snapshot() {
        final ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES * log.size());
        log.forEach(bytes::putLong);
        return bytes.array();
    }

    @Override
    public void restore(final ByteBuffer snapshot) {
        isUsed = true;
        log.clear();
        while (snapshot.hasRemaining()) {
            log.add(snapshot.getLong());
        }
    }
}
