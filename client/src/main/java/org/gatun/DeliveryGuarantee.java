package org.gatun;

/** The guarantee that holds when a message is delivered to a member. Corresponds to {@code cpg_guarantee_t}. */
public enum DeliveryGuarantee {
    /**
     * Total order: all members that receive the message receive it in the same order. Some members may miss it if nodes
     * fail or the cluster is partitioned at that moment.
     */
    AGREED,
    /**
     * Total order, and the engines of all members already hold the message, so every member that does not fail receives
     * it. This takes one more token rotation and also delays the messages ordered after it.
     */
    SAFE
}
