package org.gatun.engine.config.model;

/** Operations on arrays of node ids. */
public final class NodeIds {
    /** The maximum number of nodes in a ring. */
    public static final int MAX = 384;

    private NodeIds() {}

    public static boolean contains(final int[] ids, final int id) {
        for (final int candidate : ids) {
            if (candidate == id) {
                return true;
            }
        }
        return false;
    }
}
