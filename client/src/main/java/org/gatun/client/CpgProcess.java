package org.gatun.client;

import java.nio.charset.StandardCharsets;

/**
 * An entry returned by iterating over the cluster's process groups.
 *
 * @param group the group name, up to 128 arbitrary bytes
 * @param nodeId the node id, unsigned; 0 if only names were requested
 * @param pid the process id; 0 if only names were requested
 */
public record CpgProcess(byte[] group, int nodeId, int pid) {
    /** Returns the group name decoded as UTF-8. */
    public String groupName() {
        return new String(group, StandardCharsets.UTF_8);
    }
}
