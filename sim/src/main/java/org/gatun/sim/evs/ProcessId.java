package org.gatun.sim.evs;

import org.gatun.ipc.message.CpgMessages;

/**
 * The identity of a ring process or a client. Ids are ordered as the members of a view: by node id, then by pid. The
 * text forms are {@code 1} and {@code 1:4711}.
 *
 * @param nodeId the unsigned node id
 * @param pid the client's pid, or 0 for the node's own ring process
 */
public record ProcessId(int nodeId, int pid) implements Comparable<ProcessId> {
    /** An entry of a view's left or joined list, with its CPG reason code. The text form is {@code 1:4711/2}. */
    public record Change(ProcessId process, int reason) {
        static Change parse(final String text) {
            final int slash = text.indexOf('/');
            return new Change(ProcessId.parse(text.substring(0, slash)), Integer.parseInt(text.substring(slash + 1)));
        }

        /** Returns whether the reason is that the process's node went up or down. */
        boolean isNodeChange() {
            return reason == CpgMessages.REASON_NODE_DOWN || reason == CpgMessages.REASON_NODE_UP;
        }

        @Override
        public String toString() {
            return process + "/" + reason;
        }
    }

    static ProcessId ofNode(final int nodeId) {
        return new ProcessId(nodeId, 0);
    }

    static ProcessId parse(final String text) {
        final String[] parts = text.split(":", 2);
        return new ProcessId(Integer.parseUnsignedInt(parts[0]), parts.length == 1 ? 0 : Integer.parseInt(parts[1]));
    }

    @Override
    public int compareTo(final ProcessId other) {
        final int byNode = Integer.compareUnsigned(nodeId, other.nodeId);
        return byNode != 0 ? byNode : Integer.compareUnsigned(pid, other.pid);
    }

    @Override
    public String toString() {
        return Integer.toUnsignedString(nodeId) + (pid == 0 ? "" : ":" + pid);
    }
}
