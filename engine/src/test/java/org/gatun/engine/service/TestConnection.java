package org.gatun.engine.service;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.server.ConnectedClient;

/** A fake client that records the responses and events sent to it. */
public class TestConnection implements ConnectedClient {
    private final int uid;
    private final int gid;
    private final int pid;
    private final List<byte[]> responses = new ArrayList<>();
    private final List<byte[]> events = new ArrayList<>();
    /** Labels of the responses and events, in send order. */
    private final List<String> order = new ArrayList<>();

    private Object attachment;
    private boolean discard;
    private long discarded;
    private boolean closed;
    private boolean hasExited;
    private boolean isInEngineProcess;
    private boolean isQueueing;

    public TestConnection(final int pid) {
        this(pid, 0);
    }

    public TestConnection(final int pid, final int uid) {
        this(pid, uid, uid);
    }

    public TestConnection(final int pid, final int uid, final int gid) {
        this.pid = pid;
        this.uid = uid;
        this.gid = gid;
    }

    @Override
    public int pid() {
        return pid;
    }

    @Override
    public int uid() {
        return uid;
    }

    @Override
    public int gid() {
        return gid;
    }

    @Override
    public Object attachment() {
        return attachment;
    }

    @Override
    public void attach(final Object state) {
        attachment = state;
    }

    @Override
    public void respond(final MemorySegment message, final long offset, final int length) {
        responses.add(bytes(message, offset, length));
        order.add("response");
    }

    @Override
    public void event(
            final MemorySegment head,
            final long headOffset,
            final int headLength,
            final MemorySegment body,
            final long bodyOffset,
            final int bodyLength) {
        if (discard) {
            discarded += headLength + bodyLength;
            return;
        }
        final byte[] first = bytes(head, headOffset, headLength);
        final byte[] second = bytes(body, bodyOffset, bodyLength);
        final byte[] all = Arrays.copyOf(first, first.length + second.length);
        System.arraycopy(second, 0, all, first.length, second.length);
        events.add(all);
        order.add("event " + Marshal.getInt(MemorySegment.ofArray(all), 0));
    }

    @Override
    public boolean hasUnreadEvents() {
        return !events.isEmpty();
    }

    @Override
    public void close() {
        closed = true;
    }

    @Override
    public boolean isQueueing() {
        return isQueueing;
    }

    public void setQueueing(final boolean queueing) {
        isQueueing = queueing;
    }

    public void exit() {
        hasExited = true;
    }

    @Override
    public BooleanSupplier exitCheck() {
        return () -> hasExited;
    }

    public void moveIntoEngine() {
        isInEngineProcess = true;
    }

    @Override
    public boolean isInEngineProcess() {
        return isInEngineProcess;
    }

    public boolean isClosed() {
        return closed;
    }

    /** Stops recording events and only counts their bytes. */
    public void discardEvents() {
        discard = true;
    }

    public long discarded() {
        return discarded;
    }

    public List<String> order() {
        return order;
    }

    public List<byte[]> responses() {
        return responses;
    }

    /** Removes and returns the last response. */
    public MemorySegment response() {
        if (responses.isEmpty()) {
            throw new AssertionError("no response");
        }
        return MemorySegment.ofArray(responses.removeLast());
    }

    /** Removes and returns all recorded events. */
    public List<MemorySegment> takeEvents() {
        final List<MemorySegment> all = new ArrayList<>();
        for (final byte[] event : events) {
            all.add(MemorySegment.ofArray(event));
        }
        events.clear();
        return all;
    }

    private static byte[] bytes(final MemorySegment segment, final long offset, final int length) {
        return segment.asSlice(offset, length).toArray(ValueLayout.JAVA_BYTE);
    }
}
