package org.gatun.client;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;

/**
 * An entry returned by iterating over the cluster's process groups. Immutable.
 *
 * @param group the group name, up to 128 arbitrary bytes
 * @param nodeId the node id, unsigned; 0 if only names were requested
 * @param pid the process id; 0 if only names were requested
 */
@SuppressWarnings("ArrayRecordComponent") // The array is copied, and compared by content.
public record CpgIterationEntry(byte[] group, int nodeId, int pid) {
    /** Copies the group name. */
    public CpgIterationEntry {
        group = group.clone();
    }

    /** Returns a copy of the group name. */
    @Override
    public byte[] group() {
        return group.clone();
    }

    /** Returns the group name decoded as UTF-8. */
    public String groupName() {
        return new String(group, StandardCharsets.UTF_8);
    }

    @Override
    public boolean equals(final Object other) {
        return other instanceof final CpgIterationEntry entry
                && Arrays.equals(entry.group, group)
                && entry.nodeId == nodeId
                && entry.pid == pid;
    }

    @Override
    public int hashCode() {
        return Objects.hash(Arrays.hashCode(group), nodeId, pid);
    }

    @Override
    public String toString() {
        return "CpgIterationEntry[group=" + groupName() + ", nodeId=" + Integer.toUnsignedString(nodeId) + ", pid="
                + pid + "]";
    }
}
