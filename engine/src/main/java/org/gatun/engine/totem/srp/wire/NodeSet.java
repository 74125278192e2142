package org.gatun.engine.totem.srp.wire;

import java.util.Arrays;

/** An insertion-ordered set of at most {@link #MAX} node ids. Not thread-safe. */
public final class NodeSet {
    /** Maximum number of nodes in a ring. */
    public static final int MAX = 384;

    private final int[] ids = new int[MAX];
    /**
     * The same ids in ascending order, for the membership test on every frame and the set comparisons on every join.
     */
    private final int[] sorted = new int[MAX];

    private int size;

    public int size() {
        return size;
    }

    public int get(final int index) {
        return ids[index];
    }

    public boolean contains(final int id) {
        return Arrays.binarySearch(sorted, 0, size, id) >= 0;
    }

    /**
     * Adds an id.
     *
     * @return {@code false} if it was already present or the set is full
     */
    public boolean add(final int id) {
        final int at = Arrays.binarySearch(sorted, 0, size, id);
        if (size == MAX || at >= 0) {
            return false;
        }
        System.arraycopy(sorted, ~at, sorted, ~at + 1, size - ~at);
        sorted[~at] = id;
        ids[size++] = id;
        return true;
    }

    public void remove(final int id) {
        final int index = indexOf(id);
        if (index >= 0) {
            final int at = Arrays.binarySearch(sorted, 0, size, id);
            size--;
            System.arraycopy(ids, index + 1, ids, index, size - index);
            System.arraycopy(sorted, at + 1, sorted, at, size - at);
        }
    }

    public boolean isFull() {
        return size == MAX;
    }

    public boolean intersects(final NodeSet other) {
        for (int i = 0; i < size; i++) {
            if (other.contains(ids[i])) {
                return true;
            }
        }
        return false;
    }

    public void clear() {
        size = 0;
    }

    public void set(final NodeSet other) {
        System.arraycopy(other.ids, 0, ids, 0, other.size);
        System.arraycopy(other.sorted, 0, sorted, 0, other.size);
        size = other.size;
    }

    /**
     * Replaces the contents with the elements of {@code full} that are not in {@code less}. The first argument may be
     * this set.
     */
    public void setDifference(final NodeSet full, final NodeSet less) {
        final int before = full.size;
        copyIf(full.ids, before, ids, less, /* contained= */ false);
        size = copyIf(full.sorted, before, sorted, less, /* contained= */ false);
    }

    /**
     * Copies, in order, the ids whose presence in {@code other} equals {@code contained}, and returns how many were
     * copied.
     */
    private static int copyIf(
            final int[] from, final int length, final int[] to, final NodeSet other, final boolean contained) {
        int copied = 0;
        for (int i = 0; i < length; i++) {
            if (other.contains(from[i]) == contained) {
                to[copied++] = from[i];
            }
        }
        return copied;
    }

    /**
     * Adds all elements of {@code other}.
     *
     * @return true if this set changed
     */
    public boolean merge(final NodeSet other) {
        final int before = size;
        for (int i = 0; i < other.size; i++) {
            add(other.ids[i]);
        }
        return size != before;
    }

    /** Removes the elements that are not in {@code other}. */
    public void retain(final NodeSet other) {
        copyIf(ids, size, ids, other, /* contained= */ true);
        size = copyIf(sorted, size, sorted, other, /* contained= */ true);
    }

    public boolean isSubsetOf(final NodeSet other) {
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

    public boolean isEqualTo(final NodeSet other) {
        return Arrays.equals(sorted, 0, size, other.sorted, 0, other.size);
    }

    /** Sorts the ids as unsigned values, which is the order of ring members. */
    public void sort() {
        for (int i = 0; i < size; i++) {
            ids[i] ^= Integer.MIN_VALUE;
        }
        Arrays.sort(ids, 0, size);
        for (int i = 0; i < size; i++) {
            ids[i] ^= Integer.MIN_VALUE;
        }
    }

    public int indexOf(final int id) {
        for (int i = 0; i < size; i++) {
            if (ids[i] == id) {
                return i;
            }
        }
        return -1;
    }

    /** Replaces the contents with {@code count} 4-byte ids read from a frame. */
    void read(final Frame frame, final int field, final int count) {
        clear();
        for (int i = 0; i < count; i++) {
            add(frame.getInt(field + 4 * i));
        }
    }

    /** Writes the ids into a frame and returns the offset after them. */
    int write(final Frame frame, final int field) {
        for (int i = 0; i < size; i++) {
            frame.putInt(field + 4 * i, ids[i]);
        }
        return field + 4 * size;
    }

    public int[] toArray() {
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
