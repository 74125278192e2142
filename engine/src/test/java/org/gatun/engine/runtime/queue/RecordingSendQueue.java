package org.gatun.engine.runtime.queue;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import org.gatun.engine.totem.GroupName;
import org.gatun.engine.totem.MessageKind;
import org.gatun.engine.totem.QuorumRule;
import org.gatun.engine.totem.SendQueue;

/** Records the messages and commands that reach the ring. */
final class RecordingSendQueue implements SendQueue {
    final List<String> seen = new ArrayList<>();
    boolean full;
    boolean synchronising;
    int freeUnits;
    int capacity = 100;
    int bytesPerUnit = 1386;

    @Override
    public int bytesPerUnit() {
        return bytesPerUnit;
    }

    @Override
    public long maximumBytes() {
        return 4_000_000;
    }

    @Override
    public int capacity() {
        return capacity;
    }

    @Override
    public int freeUnits() {
        return freeUnits;
    }

    @Override
    public boolean isSynchronising() {
        return synchronising;
    }

    @Override
    public int localNodeId() {
        return 1;
    }

    @Override
    public boolean multicast(
            final MessageKind kind,
            final GroupName group,
            final MemorySegment head,
            final long headOffset,
            final int headLength,
            final MemorySegment body,
            final long bodyOffset,
            final int bodyLength) {
        if (!full) {
            seen.add((kind == MessageKind.NEW_PACKET ? "apart " : "message ") + (headLength + bodyLength));
        }
        return !full;
    }

    @Override
    public void synchronisationComplete() {
        seen.add("complete");
        synchronising = false;
    }

    @Override
    public void requestTokenCallback() {
        seen.add("callback");
    }

    @Override
    public void updateQuorumRule(final QuorumRule rule) {
        seen.add("rule");
    }

    @Override
    public void forceGather() {
        seen.add("gather");
    }
}
