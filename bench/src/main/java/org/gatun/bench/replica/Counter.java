package org.gatun.bench.replica;

import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import org.gatun.StateMachine;

/** A state machine for both Gatun and jgroups-raft, which counts its commands. Not thread-safe. */
public final class Counter implements StateMachine, org.jgroups.raft.StateMachine {
    private long count;

    private byte[] increment() {
        return ByteBuffer.allocate(Long.BYTES).putLong(++count).array();
    }

    @Override
    public byte[] apply(final long index, final ByteBuffer command) {
        return increment();
    }

    @Override
    public byte[] apply(final byte[] command, final int offset, final int length, final boolean needsResult) {
        return increment();
    }

    @Override
    public void snapshot(final OutputStream out) throws IOException {
        writeContentTo(new DataOutputStream(out));
    }

    @Override
    public void restore(final InputStream in) throws IOException {
        readContentFrom(new DataInputStream(in));
    }

    @Override
    public void writeContentTo(final DataOutput out) throws IOException {
        out.writeLong(count);
    }

    @Override
    public void readContentFrom(final DataInput in) throws IOException {
        count = in.readLong();
    }
}
