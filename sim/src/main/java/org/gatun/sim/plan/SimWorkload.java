package org.gatun.sim.plan;

import org.gatun.ipc.message.CpgMessages;

/** The workload that the clients of a simulated node send. */
public enum SimWorkload {
    /** A few small messages. */
    SMALL(30, 6, 60),
    /** A few messages, some of which span two packets. */
    BIG(30, 6, 2000),
    /** Small messages from one node at a time, each after the delivery of the previous one. */
    SERIAL(200, 1, 60),
    /** Single messages from a random set of nodes, with pauses in which the token stays parked. */
    SPARSE(60, 2, 1600),
    /** Many messages, some of which span four packets. */
    MANY(200, 100, 4000),
    /** Enough messages to keep the send queue full. */
    FULL(2000, Integer.MAX_VALUE, 4000),
    /** Messages of up to the maximum size. */
    HUGE(6, 1, (1 << 20) - CpgMessages.DELIVER_DATA);

    /** The exclusive upper bound on the number of messages that a node sends between two faults. */
    public final int messages;
    /** The maximum number of in-flight messages per client. */
    public final int window;
    /** The exclusive upper bound on the message length, in bytes. */
    public final int length;

    SimWorkload(final int messages, final int window, final int length) {
        this.messages = messages;
        this.window = window;
        this.length = length;
    }
}
