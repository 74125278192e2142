package org.gatun.engine.totem.srp;

import java.lang.foreign.MemorySegment;
import java.util.Arrays;

/** A set of node ids in the order of insertion, at most {@link #MAX}. */
final class NodeSet {
    /** The most processors a ring can have. */
    static final int MAX = 384;

    private final int[] ids = new int[MAX];
    /**
     * The same, ascending, to be searched: each frame asks whether its sender is a member, and each join compares whole
     * sets.
     */
    private final int[] sorted = new int[MAX];
    private int size;

    int size() {
        return size;
    }

    int get(final int index) {
        return ids[index];
    }

    boolean contains(final int id) {
        return Arrays.binarySearch(sorted, 0, size, id) >= 0;
    }

    /** Adds an id that is missing; {@code false} if it was there or the set is full. */
    boolean add(final int id) {
        final int at = Arrays.binarySearch(sorted, 0, size, id);
        if (size == MAX || at >= 0) {
            return false;
        }
        System.arraycopy(sorted, ~at, sorted, ~at + 1, size - ~at);
        sorted[~at] = id;
        ids[size++] = id;
        return true;
    }

    void remove(final int id) {
        final int index = indexOf(id);
        if (index >= 0) {
            final int at = Arrays.binarySearch(sorted, 0, size, id);
            size--;
            System.arraycopy(ids, index + 1, ids, index, size - index);
            System.arraycopy(sorted, at + 1, sorted, at, size - at);
        }
    }

    boolean isFull() {
        return size == MAX;
    }

    boolean intersects(final NodeSet other) {
        for (int i = 0; i < size; i++) {
            if (other.contains(ids[i])) {
                return true;
            }
        }
        return false;
    }

    void clear() {
        size = 0;
    }

    void set(final NodeSet other) {
        System.arraycopy(other.ids, 0, ids, 0, other.size);
        System.arraycopy(other.sorted, 0, sorted, 0, other.size);
        size = other.size;
    }

    /** Becomes {@code full}, which may be this set, without the elements of {@code less}. */
    void setDifference(final NodeSet full, final NodeSet less) {
        final int before = full.size;
        copyIf(full.ids, before, ids, less, false);
        size = copyIf(full.sorted, before, sorted, less, false);
    }

    /** Copies, in their order, the ids that another set has, or those that it has not; their number. */
    private static int copyIf(final int[] from, final int length, final int[] to, final NodeSet other,
        final boolean contained) {
        int copied = 0;
        for (int i = 0; i < length; i++) {
            if (other.contains(from[i]) == contained) {
                to[copied++] = from[i];
            }
        }
        return copied;
    }

    /** Adds the elements of {@code other} that are missing; whether there were any. */
    boolean merge(final NodeSet other) {
        final int before = size;
        for (int i = 0; i < other.size; i++) {
            add(other.ids[i]);
        }
        return size != before;
    }

    /** Drops the elements that are not in {@code other}. */
    void retain(final NodeSet other) {
        copyIf(ids, size, ids, other, true);
        size = copyIf(sorted, size, sorted, other, true);
    }

    boolean isSubsetOf(final NodeSet other) {
        if (size > other.size) {
            return false;
        }
        for (int i = 0; i < size; i++) {
            if (!other.contains(ids[i])) {
                return false;
            }
        }
        return true;
    }

    boolean isEqualTo(final NodeSet other) {
        return Arrays.equals(sorted, 0, size, other.sorted, 0, other.size);
    }

    /** Sorts by unsigned value, as the members of a ring are. */
    void sort() {
        for (int i = 0; i < size; i++) {
            ids[i] ^= Integer.MIN_VALUE;
        }
        Arrays.sort(ids, 0, size);
        for (int i = 0; i < size; i++) {
            ids[i] ^= Integer.MIN_VALUE;
        }
    }

    int indexOf(final int id) {
        for (int i = 0; i < size; i++) {
            if (ids[i] == id) {
                return i;
            }
        }
        return -1;
    }

    /** Becomes what a frame has from an offset on, so many ids of 4 bytes. */
    void read(final MemorySegment s, final long o, final int count, final boolean big) {
        clear();
        for (int i = 0; i < count; i++) {
            add(Wire.getInt(s, o + 4L * i, big));
        }
    }

    /** Writes the ids into a frame; the offset behind them. */
    long write(final MemorySegment s, final long o) {
        for (int i = 0; i < size; i++) {
            Wire.putInt(s, o + 4L * i, ids[i]);
        }
        return o + 4L * size;
    }

    int[] toArray() {
        return Arrays.copyOf(ids, size);
    }

    @Override
    public String toString() {
        final StringBuilder text = new StringBuilder();
        for (int i = 0; i < size; i++) {
            text.append(i == 0 ? "" : " ").append(Integer.toUnsignedString(ids[i]));
        }
        return text.toString();
    }
}
